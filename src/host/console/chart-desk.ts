// Answers the console's questions for charts, and those of `bluemarble world charts` with a staff key.
//
// Charts come from files that no gateway decides about. So a gateway allows the look first, and records each player
// that the chart names. A role that may see no players gets the chart without them.
import { StartError } from '../../adapters/node/start-error.ts';
import { worldFeatures } from '../../presets/registry.ts';
import { groupCalls } from '../../services/calls/group-calls.ts';
import { roleToLook } from '../../services/outside/permissions.ts';
import { consoleRefusal } from '../../wire/console/session.ts';
import { type Chart, CHART_PLAYERS, chartQuestion, CHARTS } from '../../wire/staff/charts.ts';
import { roleReaches } from '../../wire/staff/staff-calls.ts';
import { readChart } from '../charts/chart-reader.ts';
import { allowLook, type Desk, desk, type Visit } from './desk.ts';

const chart = desk('chart', chartQuestion, async (question, visit) => {
  const showsPlayers = roleReaches(visit.person.role, roleToLook({ call: CHART_PLAYERS }));
  const right = showsPlayers ? CHART_PLAYERS : CHARTS;
  const barred = await allowLook(visit, { right });
  if (barred !== undefined) return barred;
  let read: Chart;
  try {
    // The counts of players need calls that a designer may not make. The chart has only their totals.
    read = await readChart(question, {
      world: { ...visit.world, actsAs: undefined },
      clock: visit.clock,
      showsPlayers,
    });
  } catch (cause) {
    if (cause instanceof StartError) return consoleRefusal('away', cause.message);
    throw cause;
  }
  const players = playersIn(read);
  const why = read.chart === 'economy' ? 'saw the top earners' : 'saw errors and slow calls';
  const unnoted = players.length === 0 ? undefined : await allowLook(visit, { right: CHART_PLAYERS, players, why });
  return unnoted ?? { kind: 'chart', chart: read, closable: closableIn(read, visit) };
});

export const chartDesks: readonly Desk[] = [chart];

function playersIn(read: Chart): readonly number[] {
  if (read.chart === 'economy') return (read.earners?.players ?? []).map(({ player }) => player);
  const incidents = read.chart === 'calls' ? read.rules.flatMap(({ latest }) => latest) : [];
  return incidents.map(({ player }) => player).filter((player) => player > 0);
}

function closableIn(read: Chart, { world, own }: Visit): readonly string[] {
  const suspicious = read.chart === 'economy' ? read.rules.filter(({ suspicion }) => suspicion !== undefined) : [];
  if (suspicious.length === 0) return [];
  const calls = groupCalls(world.topology, worldFeatures(own));
  return suspicious.map(({ rule }) => rule).filter((rule) => calls.get(rule)?.by === 'player');
}
