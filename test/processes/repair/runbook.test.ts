// Every command of the runbook, on three machines with a studio's features, from the operator's own computer.
import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Client } from '../../../src/client/index.ts';
import { findWorld, livingNodes } from '../../../src/host/core/world-folder.ts';
import {
  type Computer,
  type LoopbackWorld,
  loopbackWorld,
  whyNoLoopbackMachines,
} from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { valueOf } from '../../support/players.ts';
import { allUp, until } from '../../support/real-world.ts';
import { RunbookCommands } from '../../support/runbook-commands.ts';
import { TIPS_CALLS, TIPS_WORLD } from '../../support/tips-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { isWhole } from '../../support/world-on-machines.ts';
import { unpacked } from '../../support/unpacked-backup.ts';

const skip = whyNoLoopbackMachines || untilNight;
const NEW_HOST = '127.0.0.4';
const NEW_MACHINE = 'up --data /var/lib/bluemarble --world world.ts --topology my.json --only global-2,eu';
/** `invited-machines.test.ts` and `replay-live.test.ts` run these, because they need other worlds. */
const TESTED_ELSEWHERE = ['world invite NEW --replace LOST', 'replay'];

/** Runs commands with `--data keys/operator`. */
class Operator {
  readonly runbook = new RunbookCommands();
  readonly computer: Computer;

  constructor(computer: Computer) {
    this.computer = computer;
  }

  /** Returns all that the command printed. It must end with this exit code. */
  async run(words: readonly string[], expected: number = 0): Promise<string> {
    const { code, out, err } = await this.computer.run(...words, '--data', 'keys/operator');
    assert.equal(code, expected, `${words.join(' ')}: ${out}${err}`);
    return `${out}${err}`;
  }

  /** Repeats a command while the world says that it isn't ready for it. */
  async repeat(words: readonly string[], until: RegExp = /^0 /): Promise<void> {
    let said = '';
    const isDone = async (): Promise<boolean> => {
      const { code, out, err } = await this.computer.run(...words, '--data', 'keys/operator');
      said = `${code} ${out}${err}`;
      assert.notEqual(code, 2, said);
      return until.test(said);
    };
    await waitUntil(words.join(' '), isDone).catch((cause) => assert.fail(`${String(cause)}: ${said}`));
  }

  /** Gives a new or emptied machine its keys. */
  furnish(machine: Computer, host: string): void {
    rmSync(machine.data, { recursive: true, force: true });
    cpSync(join(this.computer.project, 'keys', host), machine.data, { recursive: true });
  }
}

async function lose(machine: Computer): Promise<void> {
  await machine.stop('SIGKILL');
  const world = findWorld(machine.data);
  await waitUntil('its nodes have ended', () => world !== undefined && livingNodes(world).length === 0);
}

async function lookAfterPlayers(operator: Operator, bob: Client): Promise<void> {
  const { runbook } = operator;
  assert.match(await operator.run(['player', 'who', 'bob']), new RegExp(`^player ${bob.player} `));
  assert.match(
    await operator.run(runbook.words('world audit player NUMBER', { NUMBER: `${bob.player}` })),
    /tips\.give/,
  );
  await operator.run(['player', 'ban', 'cid', '--for', '1d', '--reason', 'insults']);
  await operator.run(['feature', 'close', 'tips.give', '--why', 'pays too much']);
  assert.match(await operator.run(runbook.words('player sanctions')), /closed +tips\.give/);
  await operator.run(['player', 'hold', 'bob', '--for', '1d', '--reason', 'goods in doubt']);
  await operator.run([...runbook.words('player release'), 'bob', '--why', 'checked']);
  await operator.run(['feature', 'open', 'tips.give', '--why', 'fixed']);
  await operator.run(['access', 'staff', 'add', 'mara', '--role', 'support']);
  assert.match(await operator.run(['access', 'staff']), /^mara +support/);
  assert.match(await operator.run(['access', 'service-key', 'shop', 'holdings.give']), /^\S{20,}\n$/);
  assert.match(await operator.run(['player', 'erasures']), /No player is erased/);
  await operator.run(runbook.words('player reset-password ann'));
  await operator.run(runbook.words('access confirm'));
  // No saga is stuck here, because that takes 15 minutes.
  assert.match(await operator.run(runbook.words('feature sagas shop/74'), 1), /There is no saga shop\/74/);
  assert.match(await operator.run(runbook.words('feature sagas effect:12'), 1), /There is no/);
  const skipUndo = runbook.words('feature sagas shop/74 --skip-undo "refunded by hand, ticket 12"');
  assert.match(await operator.run(skipUndo, 2), /There is no saga shop\/74/);
}

async function backUp(t: TestContext, operator: Operator, first: Computer): Promise<void> {
  await operator.repeat(['backup', 'monday']);
  const logsIn = (folder: string): unknown => JSON.parse(readFileSync(join(folder, 'topology.json'), 'utf8')).groups;
  assert.deepEqual(logsIn(await unpacked(t, join(operator.computer.project, 'monday'))), logsIn(first.data));
}

async function publish(operator: Operator, ann: Client): Promise<void> {
  const { project } = operator.computer;
  writeFileSync(join(project, 'next.ts'), TIPS_WORLD.replace('?.count ?? 0 });', '?.count ?? -1 });'));
  assert.match(await operator.run(['publish', 'next.ts', '--dry-run', '--no-simulation']), /changed code/);
  assert.equal(valueOf(await ann.ask('tips.mine', null)), 0);
  assert.match(await operator.run(['publish', 'next.ts']), /All logs are decided by the published file/);
  assert.equal(valueOf(await ann.ask('tips.mine', null)), -1);
  assert.deepEqual(readdirSync(join(project, 'keys/operator')).toSorted(), ['.code', 'certs', 'topology.json']);
}

/** Returns the machine that takes the place of the second. */
async function replaceMachine(operator: Operator, { machines, another }: LoopbackWorld): Promise<Computer> {
  const { computer, runbook } = operator;
  const [first, second] = machines;
  const names = { '10.0.0.9': NEW_HOST, eu: 'east' };
  await lose(second);
  await operator.repeat(runbook.words('node replace global-2 --host 10.0.0.9', names));
  await operator.repeat(runbook.words('node replace eu --host 10.0.0.9', names));
  assert.equal((await computer.run(...runbook.words('world certs --topology my.json'))).code, 0);
  const fourth = another();
  await startAsNew(operator, fourth);
  await until(first.world, isWhole);
  return fourth;
}

async function startAsNew(operator: Operator, machine: Computer): Promise<void> {
  operator.furnish(machine, NEW_HOST);
  const names = { '/var/lib/bluemarble': machine.data, 'global-2,eu': 'global-2,east' };
  await until(machine.up(...operator.runbook.words(NEW_MACHINE, names).slice(1)), () => true);
}

async function loseMost(operator: Operator, { machines, start }: LoopbackWorld, fourth: Computer): Promise<void> {
  const { runbook } = operator;
  const [first, , third] = machines;
  await Promise.all([lose(third), lose(fourth)]);
  await operator.repeat(runbook.words('node promote economy global-1'), /^1 .*--accept-loss/s);
  await operator.repeat(runbook.words('node promote economy global-1 --accept-loss'));
  await until(first.world, ({ groups }) => groups.every(({ leader }) => leader === 'global-1'));
  const promote = runbook.words('node promote eu eu --accept-loss', { eu: 'west' });
  for (const region of ['west', 'east']) await operator.repeat(promote.with(2, region), /^0 |already/);
  await operator.repeat(runbook.words('node replace global-2'));
  await operator.repeat(['node', 'replace', 'east']);
  await startAsNew(operator, fourth);
  for (const node of ['global-3', 'spare']) await operator.repeat(['node', 'replace', node]);
  operator.furnish(third, '127.0.0.3');
  start(third);
  await until(first.world, isWhole);
}

test('every command of the runbook works on three machines with features of their own', { skip }, async (t) => {
  const world = await loopbackWorld(t, TIPS_WORLD);
  const operator = new Operator(world.operator);
  const { runbook } = operator;
  const [first] = world.machines;
  for (const started of world.machines.map(world.start)) await until(started, isWhole);
  const [ann, bob] = [await world.player('ann', TIPS_CALLS), await world.player('bob', TIPS_CALLS)];
  await world.player('cid', TIPS_CALLS);
  for (const each of [ann, bob]) valueOf(await each.call('holdings.open', null));
  assert.equal(valueOf(await bob.ask('tips.give', { to: ann.player })), 1);

  await operator.repeat(runbook.words('status'), /^0 All is well/);
  await operator.run(runbook.words('node restart global-2'));
  await until(first.world, allUp);
  // Nobody walks in this world, so the split asks for an area.
  assert.match(await operator.run(runbook.words('region zone split NAME', { NAME: 'west' }), 1), /with --at/);
  await lookAfterPlayers(operator, bob);
  await publish(operator, ann);
  await backUp(t, operator, first);
  const fourth = await replaceMachine(operator, world);
  assert.equal(valueOf(await bob.ask('tips.give', { to: ann.player })), 2);
  await until(first.world, ({ groups }) => groups.every(({ members }) => members.every(({ lag }) => lag === 0)));
  await loseMost(operator, world, fourth);
  const back = await world.player('bob', TIPS_CALLS);
  assert.equal(valueOf(await back.ask('tips.give', { to: ann.player })), 3);

  assert.match(await operator.run(runbook.words('feature skip smith.melt'), 1), /No node hangs/);
  await operator.run(runbook.words('down --all'));
  await waitUntil('the first machine has stopped', () => first.world.process.exitCode !== null);
  const refused = await first.run(...runbook.words('up --accept-loss global-2,global-3'));
  assert.match(refused.err, /several machines starts without its lost members.*bluemarble node promote/);
  await until(first.up(...runbook.words('up').slice(1)), ({ nodes }) => nodes.length > 0);
  await first.stop();
  assert.deepEqual(runbook.unused, TESTED_ELSEWHERE);
});

test('the nightly test of the runbook names each of its commands', () => {
  const source = readFileSync(import.meta.filename, 'utf8');
  const missing = new RunbookCommands().unused.filter((command) => !source.includes(`'${command}'`));
  assert.deepEqual(missing, []);
});
