// Lets bots play `examples/quest` in one small world, and switches its backup on and off by turns.
//
// A proxy counts what reaches S3. The turns see only the steady uploads. States and audit lines go up seldom, so one
// more start of the backup measures them at the end.
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock as clock } from '../../src/adapters/node/clock.ts';
import { freeBasePort } from '../../src/host/core/free-base-port.ts';
import { type LoadedServers, runLoadSteps } from '../../src/host/load/load-steps.ts';
import { TemporaryWorld } from '../../src/host/load/temporary-world.ts';
import { runCommand } from '../../test/support/program.ts';
import { prove } from '../proof.ts';
import { spread, table } from '../spread.ts';
import { programOf, ROOT, sideNamed } from '../whole-game/sides.ts';
import { countingProxy, type Sent } from './counting-proxy.ts';

const DAY_MS = 86_400_000;
const WARM_UP_MS = 2_000;
/** A start loads the client for S3, uploads all states, and sweeps the bucket. The turns leave that out. */
const STARTING_MS = 25_000;
/** The compiler keeps the nodes busy for the first two minutes. */
const WARM_UP_TURNS = 4;

export async function benchGame(
  address: string,
  { rounds, players, seconds }: Readonly<Record<'rounds' | 'players' | 'seconds', number>>,
): Promise<void> {
  const [side, proxy] = [sideNamed('small'), await countingProxy(address)];
  const world = side.start(await freeBasePort());
  prove(world instanceof TemporaryWorld, 'the game runs in no world');
  // The order of the turns changes, so a drift favours neither side.
  const counted = Array.from({ length: 2 * rounds }, (_, at) => at % 4 === 0 || at % 4 === 3);
  const turns = [...Array.from({ length: WARM_UP_TURNS }, () => true), ...counted];
  const timesMs: number[] = [];
  const servers = switched(world, proxy.address, turns, timesMs);
  const times = { warmUpMs: WARM_UP_MS, forMs: seconds * 1_000 };
  const plan = { program: programOf(ROOT), bots: side.bots, players: turns.map(() => players), ...times };
  const progress = (text: string): void => void process.stderr.write(`${text}\n`);
  const { steps, problems, checked } = await runLoadSteps(servers, plan, { clock, progress }).finally(proxy.close);
  prove(problems.length === 0, problems.join(' '));
  const measured = steps.map((step, at) => {
    const [fromMs = 0, toMs = 0] = timesMs.slice(2 * at);
    const sent = proxy.sent.filter(({ atMs }) => atMs >= fromMs && atMs < toMs);
    return { ...step, isOn: turns[at], sent, perDay: DAY_MS / (toMs - fromMs) };
  });
  const [off = [], on = []] = [false, true].map((isOn) =>
    measured.slice(WARM_UP_TURNS).filter((step) => step.isOn === isOn),
  );
  const rows = Object.entries({ off, on }).map(([backup, own]) => ({
    backup,
    'processor ms a second': spread(own.map(({ cores }) => 1_000 * cores)),
    'p99 ms': spread(own.map(({ p99Ms }) => p99Ms ?? 0)),
    'calls done': spread(own.map(({ done }) => done)),
    'MB of entries a day': spread(own.map(({ sent, perDay }) => megabytesOf(sent) * perDay)),
    'requests a day': spread(own.map(({ sent, perDay }) => sent.length * perDay)),
    'PUT and LIST among them': spread(own.map(({ sent, perDay }) => sent.filter(isWrite).length * perDay)),
  }));
  const [without = 0, withIt = 0] = [off, on].map((own) => own.reduce((sum, { cores }) => sum + cores, 0));
  const endMs = timesMs.at(-1) ?? 0;
  const atStart = (folder: string): number =>
    megabytesOf(proxy.sent.filter(({ atMs, path }) => atMs >= endMs && path.includes(folder)));
  const auditPerDay = (atStart('/audit/') * DAY_MS) / (endMs - (timesMs[0] ?? 0) + WARM_UP_MS);
  process.stdout.write(
    `${table(rows, `${players} players; min / median / max`)}\n` +
      `The backup takes ${(100 * (1 - without / withIt)).toFixed(1)} % of the processor time, by the turns' means.\n` +
      `Audit logs add about ${auditPerDay.toFixed(0)} MB a day, and each set of states ${atStart('/logs/').toFixed(2)} MB.\n` +
      `${checked}\n\n`,
  );
}

/** Each turn takes two samples. The backup is switched after the second one. */
function switched(world: TemporaryWorld, to: string, turns: readonly boolean[], timesMs: number[]): LoadedServers {
  const setBackup = async (isOn: boolean): Promise<void> => {
    const { code, err } = await runCommand(['backup', ...(isOn ? ['--to', to] : ['--stop']), '--data', world.folder]);
    prove(code === 0, err);
  };
  return {
    ready: () => world.ready().then((gateways) => setBackup(true).then(() => gateways)),
    stop: () => world.stop(),
    async sample() {
      const sample = await world.sample();
      const turn = timesMs.push(sample.atMs) / 2;
      if (!Number.isInteger(turn)) return sample;
      const [was, next] = [turns[turn - 1], turns[turn]];
      const logs = (await world.statuses()).flatMap(({ backup }) => backup?.logs ?? []);
      const isFresh = logs.length > 0 && logs.every(({ moment }) => Date.now() / 1_000 - moment <= 10);
      prove(isFresh === was, was === true ? 'the backup was over 10 s old' : 'the backup ran while it was off');
      if (next === undefined && was) await setBackup(false);
      if (next !== was) await setBackup(next ?? true);
      if (next === true && !was) await sleep(STARTING_MS);
      return sample;
    },
  };
}

/** Amazon bills a LIST like a PUT. */
function isWrite({ method, path }: Sent): boolean {
  return method === 'PUT' || path.includes('list-type=');
}

function megabytesOf(sent: readonly Sent[]): number {
  return sent.reduce((sum, { bytes }) => sum + bytes, 0) / 1e6;
}
