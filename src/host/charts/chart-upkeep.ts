// Keeps the charts ready while nobody looks: it stores the counts of players, and lets the sums catch up.
//
// A supervisor starts it. `attendance` forgets a day after 30 days, so the counts must not depend on a visitor.
// The sums wait for an idle machine, because a look lets them catch up too.
import { hasIdleTime } from '../../adapters/node/processes/spare-room.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Clock } from '../../runtime/ports.ts';
import { dayOf } from '../../wire/accounts/attendance-calls.ts';
import { NO_DAYS } from '../../wire/staff/daily-sums.ts';
import { askSums } from '../archive/daily-sums.ts';
import type { World } from '../core/world-folder.ts';
import { repeat } from '../core/waits.ts';
import { countAndKeepPlayers } from './chart-reader.ts';

/** A look then has little left to count. */
const ROUND_MS = 900_000;
/** The machine is asked again after each such slice of work. */
const SLICE_MS = 2_000;

export interface UpkeepPorts {
  readonly clock: Clock;
  readonly isIdle?: () => Promise<boolean>;
  /** Hears of an error in our own code. The next round tries again. */
  failed(cause: unknown): void;
}

/** The first round comes after a pause, so that it never slows a start down. `stop` resolves when a round under way has ended. */
export function startChartUpkeep(world: () => World, ports: UpkeepPorts): { stop(): Promise<void> } {
  const { clock, isIdle = hasIdleTime } = ports;
  let [isFirst, isStopped, countedDay] = [true, false, 0];
  const round = async (): Promise<void> => {
    const today = dayOf(clock.wallMs());
    if (today !== countedDay && (await hasStoredDaysBefore(today, world(), clock))) countedDay = today;
    await catchUp(world(), async () => !isStopped && (await isIdle()));
  };
  const rounds = repeat(clock, ROUND_MS, async () => {
    const hasData = world().here === undefined || storesData(world());
    if (!isFirst && hasData) await round().catch(ports.failed);
    isFirst = false;
  });
  return {
    stop() {
      isStopped = true;
      return rounds.stop();
    },
  };
}

function storesData({ here = [], topology }: World): boolean {
  return topology.nodes.some(({ name, isGateway }) => isGateway !== true && here.includes(name));
}

/** The charts themselves name a database or a world that doesn't answer. */
async function hasStoredDaysBefore(today: number, world: World, clock: Clock): Promise<boolean> {
  try {
    const { value } = await countAndKeepPlayers({ world, clock });
    return value.storedDay === today - 1;
  } catch (cause) {
    if (cause instanceof StartError) return false;
    throw cause;
  }
}

async function catchUp({ folder }: World, mayWork: () => Promise<boolean>): Promise<void> {
  for (let before = -1; await mayWork();) {
    const sums = await askSums(folder, { span: NO_DAYS, countMs: SLICE_MS });
    if (sums.kind !== 'done' || !sums.value.logs.some(({ isBehind }) => isBehind)) return;
    const places = sums.value.logs.reduce((sum, { place }) => sum + place, 0);
    if (places === before) return;
    before = places;
  }
}
