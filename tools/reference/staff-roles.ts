// The table of staff calls and roles in the manual, from the table that gateways decide by.
import { stockFeatures } from '../../src/presets/registry.ts';
import { staffRights } from '../../src/services/outside/staff-roles.ts';
import { characters } from '../../src/system/characters.ts';
import { roleReaches, staffRoles } from '../../src/wire/staff/staff-calls.ts';
import type { StaffRight } from '../../src/world/hooks/stock-traits.ts';

/** Joins the rights of the system and of the stock features. Rights with the same text share a row. */
function allRights(): readonly StaffRight[] {
  const rows = new Map<string, StaffRight>();
  // Only worlds with characters have that feature, so the stock list lacks it.
  const features = [...stockFeatures, characters];
  for (const right of [...staffRights, ...features.flatMap(({ stockTraits }) => stockTraits?.staffRights ?? [])]) {
    const key = `${right.role} ${right.needsSecond} ${right.does}`;
    const known = rows.get(key);
    rows.set(key, known === undefined ? right : { ...known, calls: `${known.calls} ${right.calls}` });
  }
  const order = ['staff', ...staffRoles];
  return [...rows.values()].toSorted((a, b) => order.indexOf(a.role) - order.indexOf(b.role));
}

export function rolesTable(): string {
  const rows = allRights().map(({ role, does, calls, needsSecond }) => {
    const may = needsSecond === true ? 'with a second person' : 'yes';
    const cells = staffRoles.map((each) => (roleReaches(each, role) ? may : 'no'));
    return [does, `\`${calls.split(' ').join('`, `')}\``, ...cells];
  });
  const head = ['To', 'Calls', ...staffRoles];
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |\n`;
  return [line(head), `|${'---|'.repeat(head.length)}\n`, ...rows.map(line)].join('');
}
