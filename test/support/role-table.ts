// The manual's table of roles, with an example of each call, for tests that ask every cell.
import { readFileSync } from 'node:fs';
import { stockFeatures } from '../../src/presets/registry.ts';
import { rowCallNamed } from '../../src/services/outside/row-calls.ts';
import { characters } from '../../src/system/characters.ts';
import { type Form, formOf } from '../../src/wire/schema.ts';
import { LOOK } from '../../src/wire/staff/gateway-questions.ts';
import type { OutsideCall, StaffAnswer } from '../../src/wire/staff/outside-call.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { namedCalls } from '../../src/world/core/named-calls.ts';

export const STOCK = namedCalls([...stockFeatures, characters as Feature]).filter(({ by }) => by === 'operator');
const PAGE = readFileSync(new URL('../../docs/reference/staff-roles.md', import.meta.url), 'utf8');
/** Each call of the page, with its cell for each role. */
export const CELLS = [...PAGE.matchAll(/^\| [^|]+ \| (`.+`) \| (.+) \|$/gm)].flatMap(([, calls = '', cells = '']) =>
  calls.split(', ').map((name) => ({ name: name.slice(1, -1), cells: cells.split(' | ') })),
);
const PLACE = { lat: 48, lon: 11 };
/** These calls stand for a kind, or their forms don't say enough to make arguments. */
const EXAMPLES: Readonly<Record<string, Partial<OutsideCall>>> = {
  '--as': { call: 'holdings.mine', args: null, as: 1 },
  '*.row-counts': { call: 'vault.row-counts', args: null },
  '*.rows-of': { call: 'vault.rows-of', args: { table: 'secrets' } },
  'holdings.bags': { args: { after: 0 } },
  '$calendar.settings': { args: {} },
  '$calendar.cells': { args: { sheet: 'tuning.wares' } },
  '$calendar.entries': { args: {} },
  '$calendar.plan': { args: { values: { 'tuning.fair': true } } },
  '$calendar.end': { args: { entry: 1 } },
  '$calendar.setTimeZone': { args: { timeZone: 'Asia/Tokyo' } },
  'position.of': { args: { players: [1] } },
  'land.assign': { args: { at: PLACE, player: null } },
  $played: { args: { guests: [1], from: null }, region: 'economy' },
  $personal: { args: { player: 1, from: null }, region: 'economy' },
  '$find-rows': { args: { of: 'vault.secrets', where: { id: 1 } } },
  '*.$correct': { call: 'vault.$correct', args: { table: 'secrets', was: { id: 1 }, set: null } },
  '*.$restore': { call: 'vault.$restore', args: { table: 'secrets', at: '', rows: [] } },
  '$edit-rows': { args: [], region: 'economy' },
};

/** Returns the smallest value of a form. */
function least(form: Form): unknown {
  switch (form.kind) {
    case 'integer':
      return form.min;
    case 'text':
      return 'a'.repeat(form.min);
    case 'flag':
      return false;
    case 'word':
      return form.words[0];
    case 'list':
      return [];
    case 'object':
      return Object.fromEntries(Object.entries(form.fields).map(([name, field]) => [name, least(field)]));
    case 'any':
      return form.looks === undefined ? null : least(form.looks);
    default:
      return null;
  }
}

export function exampleOf(name: string): Partial<OutsideCall> {
  const found = STOCK.find((each) => each.name === name) ?? rowCallNamed(name);
  // Any other name with a dollar stands for data that no log has, such as a history.
  if (found === undefined && EXAMPLES[name] === undefined && /^\$[a-z-]+$/.test(name))
    return { call: LOOK, args: { right: name, players: [] } };
  const region = rowCallNamed(name) === undefined ? 'eu' : 'economy';
  return { args: found === undefined ? null : least(formOf(found.args)), region, ...EXAMPLES[name] };
}

/** A call counts as allowed once the gateway hands it on, whatever its log answers. */
export function cellOf(answer: StaffAnswer): string {
  if (answer.kind === 'waiting') return 'with a second person';
  if (answer.kind !== 'rejected') return 'yes';
  if (answer.reason === 'not-allowed' && answer.detail?.includes('needs the role') === true) return 'no';
  // Only the right role learns that it needs the world's folder too.
  if (answer.detail?.endsWith("with the world's folder") === true) return 'yes';
  if (answer.detail === "staff.bindAccount needs the world's key") return 'yes';
  // This world has no map. Gateways say so only to a role that may make the call.
  if (answer.detail === 'this gateway has no grid of parcels') return 'yes';
  const isStopped = ['not-allowed', 'bad-arguments', 'unknown-call', 'wrong-key'].includes(answer.reason);
  return isStopped && answer.staffCall === undefined ? `${answer.reason}: ${answer.detail}` : 'yes';
}
