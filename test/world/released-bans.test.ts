// Sanctions and identities beside the previous release: both decide each entry alike.
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { doorCommands, doorUpkeep } from '../../src/system/door.ts';
import { BOUND_SESSIONS } from '../../src/wire/calls/command.ts';
import { formerCode } from '../released/former-code.ts';
import { ComparedLogs } from '../support/compared-logs.ts';

const CALLS = [
  ...['ban', 'banLonger', 'mute', 'hold', 'unbanLonger'].map((name) => `moderation.${name}`),
  ...['identify', 'link', 'unlink', 'setPassword', 'addCode', 'useCode'].map((name) => `proofs.${name}`),
];

test('random bans, links and reset codes come to the same replies and bytes as in e418477', async () => {
  const former = await formerCode('e418477');
  const logs = new ComparedLogs({
    former,
    features: ['accounts', 'sanctions', 'moderation', 'proofs', 'sessions'],
    seen: new Set(),
  });
  const random = new Random(1);
  for (let step = 0; step < 400; step++) {
    const [call, player] = [random.pick(CALLS) ?? '', random.integer(1, 3)];
    const sanction = {
      reason: 'why',
      note: '',
      by: 'mara',
      forMs: random.pick([60_000, 600_000, null]),
      report: null,
    };
    const identity = { issuer: random.pick(['steam', 'epic', 'mailto:']), subject: random.pick(['a', 'b']) };
    const password = {
      name: `name${player}`,
      credential: Uint8Array.of(step % 3),
      code: ''.padEnd(43, '-'),
      device: null,
    };
    logs.serve(
      call,
      logs.today.argsOf(call, { player, session: BOUND_SESSIONS - 1, ...sanction, ...identity, ...password }),
    );
    logs.pass(10_000);
  }
});

test("until the last node is new, the door's commands get the answer of e418477, and change nothing", async () => {
  const former = await formerCode('e418477');
  const logs = new ComparedLogs({ former, features: ['accounts', 'sanctions', 'moderation'], seen: new Set() });
  const said = { text: 'New lands', version: '1.4', force: true, by: 'mara' };
  const never = { untilMs: null, startsAtMs: null, expectedEndMs: null };
  for (const name of [...Object.keys(doorCommands), ...Object.keys(doorUpkeep)])
    logs.serve(`moderation.${name}`, logs.today.argsOf(`moderation.${name}`, { ...said, ...never }));
});
