// Completes the list of calls that wait for a second person, as far as its reader's role allows.
//
// `outside-calls.ts` passes the answer of `staff.waiting` through it. Support may list the calls of all roles, and their
// arguments may hold an address or a row.
import { STAFF_LOG } from '../../wire/staff/gateway-questions.ts';
import { readableArgs } from '../../wire/staff/readable-args.ts';
import { type CallerOf, type LeastRole, UNCOUNTED, type WantedCall } from '../../wire/staff/staff-calls.ts';
import type { NamedCall } from '../../world/core/named-calls.ts';
import type { GoodsMeter } from './goods-meter.ts';
import { leastRole, roleToLook } from './permissions.ts';
import type { StaffCalls } from './staff-calls.ts';

type Listed = Pick<WantedCall, 'call' | 'shownArgs' | 'why'> & { readonly staffCall: number };

interface Sources {
  readonly staff: StaffCalls;
  readonly meter: GoodsMeter;
  find(call: string): NamedCall | undefined;
}

/** Adds `args` and `moved` to the calls that the reader may read, and `isInRole` to all: whether their role may confirm it. */
export function waitingListFor(
  { by, keyNumber }: Pick<CallerOf, 'by' | 'keyNumber'>,
  list: unknown,
  { staff, meter, find }: Sources,
): Promise<readonly object[]> {
  // A role that is too low is no refusal here, so it doesn't count against the key.
  const reaches = async (role: LeastRole): Promise<boolean> =>
    keyNumber === 0 ||
    (await staff.mayAsk({ by, keyNumber, call: STAFF_LOG, role, isForPeople: true })).kind === 'done';
  const completed = (list as readonly Listed[]).map(async (each) => {
    const call = find(each.call);
    const [readsAll, mayMake, isLead, known] = await Promise.all([
      reaches(roleToLook({ call: STAFF_LOG })),
      reaches(call === undefined ? 'operator' : leastRole(call)),
      reaches('lead'),
      staff.find(each.staffCall),
    ]);
    const isInRole = mayMake && (isLead || (known.kind === 'done' && known.value.reason !== UNCOUNTED));
    const said = { args: each.shownArgs, why: each.why };
    const { args: shownArgs, why } = readsAll ? said : readableArgs(said, mayMake);
    const shown = { ...each, shownArgs, why, isInRole };
    return shownArgs === each.shownArgs ? { ...shown, ...(await staff.wholeArgs(each, meter)) } : shown;
  });
  return Promise.all(completed);
}
