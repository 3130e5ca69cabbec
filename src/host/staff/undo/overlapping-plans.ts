// Finds plans whose causes share lines of the audit log. It keeps two of them from taking the same gains.
//
// `investigation.ts` calls it before it saves a plan, and `plan-commands.ts` before it asks for approval.
// 1. A plan's cause says how many approved plans were deducted from it. If more are approved later, it's out of date.
// 2. Before a plan asks for approval, it raises the revision of each overlapping draft. The log approves only the
//    revision that was asked for. So if two drafts wait at once, at most one is approved.
import { causeDescribed, deductedFrom, narrowed, rivalsOf, sharedBy } from '../../../services/outside/plan-causes.ts';
import type { Loss, Plan } from '../../../system/undo.ts';
import type { Cause } from '../../../system/taint/taint.ts';
import { describeCause } from './cause.ts';
import type { EarlierPlan } from './earlier-losses.ts';
import { NotDone, type SavedPlans } from './saved-plans.ts';
import { count } from '../../core/lines.ts';
import { refundField, stacksField } from '../stacks-text.ts';

type Plans = Pick<SavedPlans, 'all' | 'allLosses' | 'ask' | 'try'>;

/** Returns the approved plans that overlap a cause. Throws `NotDone`. */
export async function overlappingPlans(plans: Plans, cause: Cause): Promise<readonly EarlierPlan[]> {
  // `claimApproval` has only the text, and both must count the same plans.
  const described = causeDescribed(describeCause(cause));
  const found: EarlierPlan[] = [];
  for (const { plan, cause: text, isApproved } of await plans.all()) {
    const shared = isApproved ? sharedBy(described, causeDescribed(text)) : undefined;
    if (shared !== undefined)
      found.push({ plan, shared: narrowed(shared, cause), losses: await plans.allLosses(plan) });
  }
  return found;
}

/** Returns the description of the cause that a new plan stores. */
export function describeAfter(cause: Cause, deducted: readonly EarlierPlan[]): string {
  return describeCause(cause) + (deducted.length === 0 ? '' : `, after ${count(deducted.length, 'approved plan')}`);
}

/** Prepares the approval of a draft. Returns a sentence if the draft is out of date. Throws `NotDone`. */
export async function claimApproval(plans: Plans, draft: Plan): Promise<string | undefined> {
  const others = rivalsOf(draft, await plans.all());
  const approved = others.filter(({ isApproved }) => isApproved).map(({ plan }) => plan);
  const deducted = deductedFrom(draft);
  // An outdated draft must not disturb the one that replaces it.
  for (const { plan } of approved.length > deducted ? [] : others.filter(({ isApproved }) => !isApproved)) {
    const refusal = await raiseRevision(plans, plan);
    if (refusal === 'already-approved') approved.push(plan);
    if (refusal === 'not-allowed')
      return `Plan ${plan} is another draft for the same exploit, so nothing was done. Only an operator can choose between them: ask one to run this command.`;
  }
  if (approved.length <= deducted) return undefined;
  return [
    `Plan ${draft.plan} is out of date, so nothing was taken.`,
    `Another plan for the same exploit was approved after it was saved (approved: ${approved.join(', ')}).`,
    'Follow the exploit again with `bluemarble world undo`, and use the new plan: it takes only the rest.',
  ].join(' ');
}

/** Raises a draft's revision by saving its first loss again, unchanged. */
async function raiseRevision(plans: Plans, plan: number): Promise<'already-approved' | 'not-allowed' | undefined> {
  const [first]: readonly Loss[] = await plans.ask('undo.losses', { plan, after: 0 });
  if (first === undefined) return undefined;
  const { player, verdict, gold, items, refund, evidence, stacks } = first;
  const loss = {
    player,
    verdict,
    gold,
    items,
    refund,
    evidence,
    ...stacksField(stacks),
    ...refundField(first.stacksRefund),
  };
  const answer = await plans.try('undo.add', { plan, losses: [loss] });
  if (answer.kind === 'done' || (answer.kind === 'rejected' && answer.reason === 'no-such-plan')) return undefined;
  if (answer.kind === 'rejected' && (answer.reason === 'already-approved' || answer.reason === 'not-allowed'))
    return answer.reason;
  throw new NotDone('undo.add', answer);
}
