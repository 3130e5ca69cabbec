// Reports in `status` that a restore or a loss has paused keys.
//
// `view.ts` asks. Pure.
import type { GroupAudit } from '../../wire/status/status.ts';
import type { TroubleView } from '../../wire/status/world-view.ts';
import { staff } from '../../system/staff.ts';
import type { PausedCount } from '../../system/staff-callers.ts';
import { mostAdvancedCopies, readFact } from './audits.ts';
import { count } from '../core/lines.ts';

const PAUSED = 'staff.pausedCount';
const KINDS = [
  { of: 'programs', list: 'bluemarble access keys', end: 'bluemarble access keys revoke' },
  { of: 'people', list: 'bluemarble access staff', end: 'bluemarble access staff remove' },
] as const;

export function pausedKeys(audits: readonly GroupAudit[]): readonly TroubleView[] {
  const schema = staff.queries['pausedCount']?.value;
  const [copy] = mostAdvancedCopies(audits, (call) => call === PAUSED);
  const paused = schema && copy && (readFact(schema, copy.facts[PAUSED]) as PausedCount | undefined);
  if (paused === undefined) return [];
  return KINDS.filter(({ of }) => paused[of] > 0).map(({ of, list, end }) => {
    const text =
      `a restore or a loss has paused ${count(paused[of], 'key')}, because it may have undone revocations. ` +
      `\`${list}\` lists them. For each, run \`${list} keep NAME\` or \`${end} NAME\``;
    return { node: `keys of ${of}`, about: 'keys', text, times: 1, lastsMs: 0 };
  });
}
