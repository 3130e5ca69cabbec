// The cases of a world of real processes: the command line, and the HTTP calls of staff and programs.
//
// A cost is the processor time of the world's processes and of the command. It includes the world's idle work meanwhile.
import { randomUUID } from 'node:crypto';
import { appendFileSync, copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { systemClock } from '../../src/adapters/node/clock.ts';
import { connect } from '../../src/client/index.ts';
import { TemporaryWorld } from '../../src/host/load/temporary-world.ts';
import { findWorld } from '../../src/host/core/world-folder.ts';
import { freeBasePort } from '../../test/support/free-base-port.ts';
import type { Ending } from '../../test/support/players.ts';
import { PROGRAM, runCommand } from '../../test/support/program.ts';
import { studioFolder } from '../../test/support/studio-folder.ts';
import { endedChildrenMs, processorMsOf } from '../processes.ts';
import { forEachPlayer, mustEqual, prove, untilDone } from '../proof.ts';
import type world from './bank/world.ts';
import { type Case, mayGrow, once, type Scene, scene } from './scene.ts';

const DEPOSITORS = 10;
/** Linux counts a process's time in steps of 10 ms, so a round needs many calls. */
const CALLS_IN_A_ROUND = 50;

type Bank = Awaited<ReturnType<typeof openBank>>;

async function openBank(deposits: number, ending: Ending) {
  const project = studioFolder(ending);
  const file = join(project, 'world.ts');
  copyFileSync(join(import.meta.dirname, 'bank/world.ts'), file);
  const port = await freeBasePort();
  const running = new TemporaryWorld({ program: PROGRAM, world: file, port, runsEffects: true }, systemClock);
  ending.after(async () => mustEqual("the world's faults", (await running.stop()).join(), ''));
  const [gateway = ''] = await running.ready();
  const enter = async () => {
    const me = await connect<typeof world>(gateway).enter({ remember: false, inLine: () => {} });
    ending.after(() => me.session.close());
    return me;
  };
  const [ann, ...others] = [await enter(), ...(await Promise.all(Array.from({ length: DEPOSITORS }, enter)))];
  await forEachPlayer(deposits, (number) =>
    untilDone('a deposit', () => (number === 1 ? ann : (others[number % DEPOSITORS] ?? ann)).bank.deposit()),
  );
  const run = (...words: string[]) => mustRun([...words, '--data', running.folder]);
  const keyOf = async (...words: string[]) =>
    (JSON.parse(await run('access', ...words, '--json')) as { key: string }).key;
  const pids = (await running.sample()).processes.map(({ pid }) => pid);
  const node = findWorld(running.folder)?.topology.nodes.find(({ kind }) => kind === 'region');
  prove(node !== undefined, 'the world has no gateway');
  return {
    project,
    file,
    run,
    player: ann.session.player,
    address: `http://${node.host}:${node.httpPort}`,
    keys: {
      staff: await keyOf('staff', 'add', 'ada', '--role', 'operator'),
      program: await keyOf(
        'keys',
        'add',
        'shop',
        '--may',
        'bank.grant,holdings.give',
        '--gold-a-day',
        '100000',
        '--calls-a-minute',
        '6000',
      ),
      service: await keyOf('service-key', 'shop', 'bank.grant'),
    },
    usedMs: () => processorMsOf(pids) + endedChildrenMs(),
    check: async () => mustEqual('the receipts', await untilDone('the count', ann.bank.receipts), deposits * 10),
  };
}

async function mustRun(words: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  const { code, out, err } = await runCommand(words, env);
  prove(code === 0, `\`bluemarble ${words.join(' ')}\` ended with ${code}:\n${out}\n${err}`);
  return out;
}

function measured(via: Case<Bank>['via'], calls: number, work: (bank: Bank) => Promise<unknown>): Case<Bank> {
  return {
    via,
    unit: 'ms',
    async measure(bank) {
      const beforeMs = bank.usedMs();
      for (let call = 0; call < calls; call++) await work(bank);
      return (bank.usedMs() - beforeMs) / calls;
    },
  };
}

/** Each command is a new process, so nothing warms up. */
function command(work: (bank: Bank) => Promise<unknown>): Case<Bank> {
  return once(measured('command line', 1, work));
}

function posted(path: string, key: keyof Bank['keys'], bodyOf: (player: number) => object): Case<Bank> {
  return measured('http', CALLS_IN_A_ROUND, async ({ address, keys, player }) => {
    const headers = { authorization: `Bearer ${keys[key]}`, 'idempotency-key': randomUUID() };
    await mustAnswer(fetch(address + path, { method: 'POST', headers, body: JSON.stringify(bodyOf(player)) }));
  });
}

async function mustAnswer(request: Promise<Response>): Promise<void> {
  const response = await request;
  const text = await response.text();
  prove(response.status === 200, `${response.url} answered ${response.status}: ${text}`);
}

const why = 'a benchmark';

const bank = scene('audit lines, with ten rows for each', 2_000, openBank).cases({
  'staff: holdings.of': posted('/v1/calls/holdings.of', 'staff', (player) => ({ args: { player }, why })),
  'staff: $find-rows': posted('/v1/calls/$find-rows', 'staff', (player) => ({
    args: { of: 'bank.receipts', where: { player } },
    why,
  })),
  'programs: holdings.give': posted('/v1/calls/holdings.give', 'program', (player) => ({
    args: { player, gold: 1, items: [] },
    why,
  })),
  "programs: a studio's command": posted('/v1/calls/bank.grant', 'program', (player) => ({ args: { player }, why })),
  'programs: a service key': posted('/v1/call/bank.grant', 'service', (player) => ({ player })),
  'programs: a webhook': posted('/v1/hooks/bank.granted', 'service', (player) => ({ id: randomUUID(), player })),
  'status: /v1/status': measured('http', CALLS_IN_A_ROUND, ({ address }) => mustAnswer(fetch(`${address}/v1/status`))),
  '--help': command(() => mustRun(['--help'])),
  status: command(({ run }) => run('status')),
  'player who': command(({ run, player }) => run('player', 'who', String(player))),
  'world audit player': command(({ run, player }) => run('world', 'audit', 'player', String(player))),
  'world charts economy': mayGrow(command(({ run }) => run('world', 'charts', 'economy'))),
  'world charts players': command(({ run }) => run('world', 'charts', 'players')),
  'world audit player, with a staff key': command(async ({ address, keys, player }) => {
    const env = { BLUEMARBLE_STAFF_URL: address, BLUEMARBLE_STAFF_KEY: keys.staff };
    await mustRun(['world', 'audit', 'player', String(player)], env);
  }),
  'player export': command(({ run, player }) => run('player', 'export', String(player))),
  'rows find': command(({ run, player }) => run('rows', 'find', 'bank.receipts', `player=${player}`)),
  'feature types': command(({ run, project }) =>
    run('feature', 'types', '--csharp', '--out', join(project, 'World.cs')),
  ),
  backup: mayGrow(command(({ run, project }) => run('backup', join(project, 'backup')))),
  publish: mayGrow(
    command(({ run, file }) => {
      appendFileSync(file, 'export const edition = 2;\n');
      return run('publish', file);
    }),
  ),
});

export const REAL_SCENES: readonly Scene[] = [bank];
