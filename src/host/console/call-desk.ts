// Lists the calls that a person may make, and makes any of them by name.
//
// The list only chooses the page's forms. A gateway decides each call, by the same table of roles.
import { rejected } from '../../base/errors.ts';
import { worldFeatures } from '../../presets/registry.ts';
import { type GroupCall, groupCalls } from '../../services/calls/group-calls.ts';
import {
  isAboutServers,
  leastRole,
  mayMake,
  OPERATOR,
  rightOf,
  withRight,
} from '../../services/outside/permissions.ts';
import { staffRights } from '../../services/outside/staff-roles.ts';
import { placesFor } from '../../wire/calls/parcel-arguments.ts';
import { column, t } from '../../wire/columns.ts';
import type { OfferedCall } from '../../wire/console/call-questions.ts';
import { type Form, formOf, text } from '../../wire/schema.ts';
import { ID_LENGTH_MAX, NO_ID } from '../../wire/staff/outside-call.ts';
import { BIND_ACCOUNT } from '../../wire/staff/sign-in-marks.ts';
import { ADD_CALLER, RENEW_CALLER, roleReaches, WHY_MAX } from '../../wire/staff/staff-calls.ts';
import { isEngineCall } from '../../world/core/named-calls.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { hasStockFeature } from '../core/stock-in-world.ts';
import { callByName } from '../staff/calls.ts';
import { whyNotToErase } from '../staff/earlier-erasure.ts';
import { anyJson, type Desk, desk, type Visit } from './desk.ts';

/** It travels in a header. */
export const callId = column(text(1, ID_LENGTH_MAX, /^[!-~]+$/, 'ASCII without spaces'));
/** It travels in a path. */
const callName = column(text(1, 128, /^[\w$-][\w$.-]*$/, 'a name such as holdings.give'));

/** These take what only the holder of the world's key can make. */
const NEED_THE_FOLDER: readonly string[] = [ADD_CALLER, RENEW_CALLER, BIND_ACCOUNT];

const calls = desk('calls', {}, (_, visit) => {
  const { role } = visit.person;
  const offered = offeredCalls(visit);
  // A world may lack an engine's feature, such as `$calendar`.
  const isInWorld = (name: string): boolean => {
    const [feature] = /^\$[\w-]+\./.exec(name) ?? [];
    return feature === undefined || offered.some((each) => each.name.startsWith(feature));
  };
  const rights = staffRights
    .filter((right) => roleReaches(role, right.role))
    .flatMap((right) => right.calls.split(' ').filter((name) => /^[$*-]/.test(name) && isInWorld(name)));
  return { kind: 'calls', calls: offered, rights };
});

const call = desk(
  'call',
  {
    call: callName,
    args: anyJson,
    why: t.text(WHY_MAX).optional,
    id: callId.optional,
    isPreview: t.flag.default(false),
    region: t.text(1, 64).optional,
    as: t.player.optional,
    confirms: t.int(1).optional,
  },
  async ({ call: name, args, why, id, isPreview, region, as, confirms }, { world, clock }) => {
    if (confirms !== null && isPreview)
      return { kind: 'call', outcome: rejected('no-preview', 'preview the waiting call by its name and arguments') };
    const hindrance = confirms === null ? undefined : await whyNotToErase(world, confirms, clock);
    if (hindrance !== undefined) return { kind: 'call', outcome: rejected('not-allowed', hindrance) };
    const said = { why: why ?? undefined, region: region ?? undefined, as: as ?? undefined, isPreview };
    // The gateway refuses a command without an ID. With a new ID for each request, a double click would act twice.
    const request = { call: name, args: JSON.stringify(args), id: id ?? NO_ID, ...said };
    const outcome = await callByName(world, confirms === null ? request : { ...request, confirms }, clock);
    return { kind: 'call', outcome };
  },
);

export const callDesks: readonly Desk[] = [calls, call];

/** Lists the calls that the person may make in the console, in the order of the features. */
export function offeredCalls({ person, world, own }: Visit): readonly OfferedCall[] {
  const all = [...groupCalls(world.topology, worldFeatures(own)).values()].map(withRight);
  // Only `reports` opens cases.
  const isUseful = ({ name }: GroupCall): boolean => name !== 'cases.close' || hasStockFeature(world, 'reports');
  return all
    .filter((each) => mayMake(OPERATOR, each) && roleReaches(person.role, leastRole(each)))
    .filter(
      (each) =>
        !isAboutServers(each) && !isEngineCall(each.name) && !NEED_THE_FOLDER.includes(each.name) && isUseful(each),
    )
    .map(offerOf);
}

function offerOf(offered: GroupCall): OfferedCall {
  const { name, mode, args, role, needsSecond = false, isSurveyed = false, group, feature } = offered;
  const does = rightOf(offered)?.does;
  return {
    name,
    mode,
    args: saidForm(formOf(args), { isSurveyed, isSigned: mode === 'command' && role !== undefined }),
    role: leastRole(offered),
    needsSecond,
    needsReason: mode === 'command' && role !== undefined,
    isOwn: isOwnFeature(feature),
    isRegional: group === undefined,
    ...(does === undefined ? {} : { does }),
  };
}

/** The gateway writes `by`. People name a place, and the gateway finds its parcel. */
function saidForm(form: Form, { isSurveyed, isSigned }: Readonly<Record<'isSurveyed' | 'isSigned', boolean>>): Form {
  if (form.kind !== 'object') return form;
  const fields = Object.fromEntries(Object.entries(form.fields).filter(([name]) => name !== 'by' || !isSigned));
  return { ...form, fields: isSurveyed ? { ...fields, ...placesFor(form) } : fields };
}
