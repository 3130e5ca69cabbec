// Sanctions and identities in a log of 418a08b: today's first versions decide each entry as that release did.
import { join } from 'node:path';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { BOUND_SESSIONS } from '../../src/wire/calls/command.ts';
import { sourcesOf } from '../released/archive.ts';
import type { StockCode } from '../released/former-code.ts';
import { ComparedLogs } from '../support/compared-logs.ts';
import { untilNight } from '../support/nightly.ts';

const FILES = ['catalogue', 'feature-versions', 'group-machine'];
const CALLS = [
  ...['ban', 'banLonger', 'mute', 'hold', 'unbanLonger'].map((name) => `moderation.${name}`),
  ...['identify', 'link', 'unlink', 'setPassword', 'addCode', 'useCode'].map((name) => `proofs.${name}`),
];

test(
  'random bans, links and reset codes come to the same replies and bytes as in 418a08b',
  { skip: untilNight },
  async () => {
    const modules = await Promise.all(
      FILES.map((file) => import(join(sourcesOf('418a08b'), 'src/world', `${file}.ts`))),
    );
    const former = Object.assign({}, ...modules) as StockCode;
    const logs = new ComparedLogs({ former, features: ['accounts', 'moderation', 'proofs'], seen: new Set() });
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
      const identity = { issuer: random.pick(['steam', 'epic']), subject: random.pick(['a', 'b']) };
      const password = { name: `name${player}`, credential: Uint8Array.of(1), code: ''.padEnd(43, '-'), device: null };
      logs.serve(
        call,
        logs.today.argsOf(call, { player, session: BOUND_SESSIONS - 1, ...sanction, ...identity, ...password }),
      );
      logs.pass(10_000);
    }
  },
);
