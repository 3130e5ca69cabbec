// Why a call from outside isn't made, in sentences for people and for those who write programs.
//
// `outside-calls.ts` returns them. What a log refuses by its own rules stays as it is.
import { type Outcome, rejected } from '../../base/errors.ts';
import type { OutsideCall, OutsideRefusal, StaffAnswer } from '../../wire/staff/outside-call.ts';
import { ADD_CALLER, PAUSED_KEY, RENEW_CALLER } from '../../wire/staff/staff-calls.ts';
import type { GroupCall } from '../calls/group-calls.ts';
import type { ServiceKey } from './service-key.ts';

const TOO_FAST_MS = 1_000;
const PAUSED_RETRY_MS = 30_000;
const CROWDED_RETRY_MS = 10_000;
const CROWDED = 'too many staff calls are open. `bluemarble access confirm` lists those that wait for a second person';

export function refused(reason: OutsideRefusal, detail: string): Outcome<never, OutsideRefusal> {
  return rejected(reason, detail);
}

/** Of a command: people read the reason, and a repeat finds the first outcome by the id. */
export function faultIn(
  { name, role }: Pick<GroupCall, 'name' | 'role'>,
  { why = '', id }: Pick<OutsideCall, 'why' | 'id'>,
): Outcome<never, OutsideRefusal> | undefined {
  if (id === undefined)
    return refused(
      'id-missing',
      'send a header Idempotency-Key, such as the number of the order: a repeat with the same key does nothing twice',
    );
  return why === '' && role !== undefined
    ? refused('why-missing', `${name} is in the audit log with its reason: say why`)
    : undefined;
}

/** What the log refuses with a word, in a sentence for people, and for those who write programs. */
export function explained(outcome: StaffAnswer, by: string, call = 'it'): StaffAnswer {
  if (outcome.kind !== 'rejected' || outcome.staffCall !== undefined) return outcome;
  switch (outcome.reason) {
    case 'wrong-key':
      // A shop repeats an order that is `unavailable`, and would give up one that is refused.
      if (outcome.detail === PAUSED_KEY.program)
        return { kind: 'unavailable', retryAfterMs: PAUSED_RETRY_MS, detail: pausedKey(by, 'keys') };
      if (outcome.detail === PAUSED_KEY.person) return refused('wrong-key', pausedKey(by, 'staff'));
      return refused(
        'wrong-key',
        `the key of ${by} was revoked or has ended: \`bluemarble access keys\` and \`bluemarble access staff\` list those that work`,
      );
    case 'not-in-key':
      if (call === RENEW_CALLER)
        return refused('not-allowed', "a staff key can only keep a program's key: run this with the world's folder");
      if (call === ADD_CALLER)
        return refused(
          'not-allowed',
          "a staff key can't add keys: run `bluemarble access staff add` with the world's folder",
        );
      return refused(
        'not-allowed',
        `the key of ${by} doesn't name ${call}: \`bluemarble access keys\` shows what it may do`,
      );
    case 'role-too-low':
      return refused(
        'not-allowed',
        `${call} needs the role ${outcome.detail}: \`bluemarble access staff\` shows who has it`,
      );
    case 'own-player':
      return refused('not-allowed', `this is a player of ${by}, so somebody else has to do it`);
    // The log has room again when it has worked off its backlog. A shop would give up an order that is refused.
    case 'too-many-calls':
      return { kind: 'unavailable', retryAfterMs: CROWDED_RETRY_MS, detail: outcome.detail ?? CROWDED };
    case 'too-fast':
      return { kind: 'unavailable', retryAfterMs: TOO_FAST_MS };
    default:
      return outcome;
  }
}

function pausedKey(by: string, command: 'keys' | 'staff'): string {
  return `a restore or a loss has paused the key of ${by}. Ask an operator to run \`bluemarble access ${command} keep ${by}\``;
}

export function whyNot({ name, calls }: Pick<ServiceKey, 'name' | 'calls'>, { name: call, by }: GroupCall): string {
  if (by === 'player') return `${call} is for players`;
  if (by === 'operator') return `${call} is for operators`;
  const isNamed = calls === undefined || calls.includes(call);
  return isNamed
    ? `only the world's own nodes make the call ${call}`
    : `the key of ${name} allows ${calls.join(', ')}, and not ${call}`;
}
