// Says in a sentence what a ban, mute or hold would do.
//
// `support-desk.ts` shows it in place of the changed rows. A log answers `done` to a sanction that a longer one outlasts,
// although it changes nothing. The page refuses such a sanction, and names the call that replaces the longer one.
import { rejected } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Preview } from '../../wire/calls/preview.ts';
import { isObject } from '../../wire/json-checks.ts';
import type { SupportAnswer } from '../../wire/staff/support-questions.ts';
import { untilWhen } from '../core/lines.ts';
import type { World } from '../core/world-folder.ts';
import { callWorld } from '../staff/calls.ts';

const SANCTION = /^moderation\.(ban|mute|hold|replace)(Longer)?$/;

/** Returns `undefined` for any other call, and for one that would be refused. */
export async function sanctionPreview(
  { call, args }: { readonly call: string; readonly args: unknown },
  { outcome }: Preview,
  { world, clock }: { readonly world: World; readonly clock: Clock },
): Promise<SupportAnswer | undefined> {
  const [, verb, longer = ''] = SANCTION.exec(call) ?? [];
  if (verb === undefined || outcome.kind !== 'done' || !isObject(args) || !isObject(outcome.value)) return undefined;
  const { number, untilMs } = outcome.value;
  if (untilMs !== null && typeof untilMs !== 'number') return undefined;
  const player = Number(args['player']);
  const [kind, end] = [verb === 'replace' ? String(args['kind']) : verb, untilWhen(untilMs)];
  const known = await callWorld(world, { call: 'moderation.list', args: { player } }, clock);
  if (known.kind !== 'done') return { kind: 'staff-call', outcome: known, changes: [] };
  if (verb === 'replace' || !known.value.some((each) => each.number === number))
    return { kind: 'staff-call', outcome, changes: [`Player ${player} gets a ${kind} ${end}.`] };
  const advice = `Player ${player} has a ${kind} ${end}, which would stay. To shorten it, use "replace${longer}".`;
  return { kind: 'staff-call', outcome: rejected('ends-sooner', advice), changes: [] };
}
