import assert from 'node:assert/strict';
import test from 'node:test';
import { RewindGuard, type RewindGuardOptions } from '../../../src/services/log-ins/rewind-guard.ts';
import { issueToken, withHome } from '../../../src/services/log-ins/token.ts';
import { withHistory } from '../../../src/services/topology/lineage.ts';
import { laterRewind, type Rewind, rewindByLoss, rewindToBackup } from '../../../src/services/topology/rewind.ts';
import { parseTopology, seedTopology } from '../../../src/services/topology/topology.ts';
import { done, type Outcome } from '../../../src/base/errors.ts';
import { nodeId } from '../../../src/base/id.ts';
import { withLost } from '../../../src/host/repair/promoting.ts';
import { groupCalls } from '../../../src/services/calls/group-calls.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { ACCOUNTS_MAX, JUMP_NUMBERS, openSession } from '../../../src/system/accounts.ts';
import { TinyWorld } from '../../support/tiny-world.ts';

const PASSWORD = 'long enough';

interface Entered {
  readonly player: number;
  readonly session: number;
  readonly token: string;
}

async function entered(world: TinyWorld, call: 'register' | 'logIn', name: string): Promise<Entered> {
  const outcome = await world.link().call(`account.${call}`, { name, password: PASSWORD }, name.padEnd(16, '.'));
  assert.equal(outcome['kind'], 'done');
  return outcome['value'] as Entered;
}

async function resumed(world: TinyWorld, token: string): Promise<unknown> {
  const outcome = await world.link().call('account.resume', { token });
  return outcome['reason'] ?? outcome['kind'];
}

function rewind(world: TinyWorld, to: Rewind): void {
  Object.assign(world.topology, { rewind: to });
  world.node.adoptTopology();
}

test('a world that was never rewound takes the tokens of earlier releases', async () => {
  const world = new TinyWorld();
  const { player, session } = await entered(world, 'register', 'ada');
  const token = issueToken(world.secrets, { player, session, expiresAtMs: world.clock.wallMs() + 1_000 });
  assert.equal(await resumed(world, token), 'done');
});

test('an accepted loss closes all links and ends all tokens, and players keep their numbers', async () => {
  const world = new TinyWorld();
  const ada = await entered(world, 'register', 'ada');
  assert.equal(world.node.gatewayStatus()?.connections, 1);
  const { link } = await world.loggedIn('ben');
  rewind(world, rewindByLoss(undefined, world.clock.wallMs()));
  assert.equal((await link.call('holdings.mine', null))['kind'], 'no outcome');
  assert.equal(await resumed(world, ada.token), 'token-invalid');
  const again = await entered(world, 'logIn', 'ada');
  assert.equal(again.player, ada.player);
  assert.equal(await resumed(world, again.token), 'done');
  assert.ok((await entered(world, 'register', 'cat')).player > ACCOUNTS_MAX);
});

test('a restore ends the token of a traveller whose realm it has removed, though it keeps their session', async () => {
  const world = new TinyWorld();
  const { token } = await entered(world, 'register', 'ada');
  const travelled = withHome(world.secrets, token, undefined, 200) ?? assert.fail();
  assert.equal(await resumed(world, travelled), 'done', 'the gateway may not have heard of the realm yet');
  rewind(world, rewindToBackup(world.clock.wallMs(), world.clock.wallMs() + 1));
  assert.deepEqual([await resumed(world, token), await resumed(world, travelled)], ['done', 'token-invalid']);
});

test('a topology keeps its rewind when a machine learns of another, and mentions none that never was', () => {
  const seed = seedTopology({ world: 'one' });
  assert.ok(!('rewind' in parseTopology(seed)));
  const restored = parseTopology({ ...seed, rewind: rewindToBackup(5, 100) });
  assert.deepEqual(withHistory(seed, restored).rewind, restored.rewind);
  assert.deepEqual(withHistory({ ...seed, rewind: rewindToBackup(5, 200) }, restored).rewind, restored.rewind);
  const loss = rewindByLoss(restored.rewind, 50);
  assert.deepEqual(withHistory({ ...seed, rewind: loss }, restored).rewind, loss);
  assert.deepEqual(withHistory(restored, { ...seed, rewind: loss }).rewind, loss);
});

test('a machine that restores its backup after the others have accepted a loss takes their rewind', () => {
  const seed = seedTopology({ world: 'one' });
  const others = withLost({ ...seed, rewind: rewindToBackup(5, 100) }, [nodeId(2)], 200);
  const late = { ...seed, rewind: rewindToBackup(5, 300) };
  assert.equal(others.rewind?.cause, 'loss');
  assert.deepEqual(withHistory(others, late).rewind, others.rewind);
  assert.deepEqual(withHistory(late, others).rewind, others.rewind);
});

/** A guard whose log answers when the test says so. */
function guarded() {
  const known = groupCalls(seedTopology({ world: 'one' }), stockFeatures);
  const asked: { readonly name: string; settle(outcome: Outcome<never>): void }[] = [];
  const now: { rewind?: Rewind } = {};
  const calls: RewindGuardOptions['calls'] = {
    find: (name) => known.get(name),
    hasStock: () => true,
    serve: (name, _shape, _args, settle) => void asked.push({ name, settle }),
  };
  const guard = new RewindGuard({ calls, clock: new TinyWorld().clock, rewind: () => now.rewind });
  const outcomes: string[] = [];
  const ask = (name: string): void => guard.serve(name, openSession, { player: 1 }, ({ kind }) => outcomes.push(kind));
  return { guard, asked, now, outcomes, ask };
}

test('a log-in that began before a loss is counted until it ends, and gets no token', () => {
  const { guard, asked, now, outcomes, ask } = guarded();
  ask('accounts.register');
  now.rewind = rewindByLoss(undefined, 1);
  ask('accounts.register');
  ask('accounts.register');
  assert.deepEqual(
    asked.map(({ name }) => name),
    ['accounts.register', JUMP_NUMBERS],
  );
  assert.equal(guard.staleLogIns, 1);
  asked[0]?.settle(done(null as never));
  assert.deepEqual([guard.staleLogIns, outcomes], [0, ['uncertain']]);
});

test('if the log has no room for another jump, only new players wait', () => {
  const { guard, asked, now, outcomes, ask } = guarded();
  now.rewind = rewindToBackup(1, 2);
  for (const name of ['accounts.register', 'proofs.enterAsGuest', 'proofs.identify', 'proofs.open']) ask(name);
  asked.shift()?.settle({ kind: 'rejected', reason: 'too-many-jumps' } as Outcome<never>);
  assert.deepEqual(outcomes, ['unavailable', 'unavailable', 'unavailable']);
  assert.deepEqual(
    asked.map(({ name }) => name),
    ['proofs.open'],
  );
  assert.match(guard.trouble() ?? '', /nobody can sign up/);
});

test("a restore is later than its backup's own rewind, whatever the clock says", () => {
  const old = { rewind: rewindByLoss(undefined, 200) };
  const restored = { rewind: rewindToBackup(300, 100, old.rewind) };
  assert.deepEqual([laterRewind(old, restored), laterRewind(restored, old)], [restored.rewind, restored.rewind]);
});
