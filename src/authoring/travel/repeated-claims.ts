// Refuses a new file in which a player could claim one reward in each realm or region.
//
// `world()` calls it. Each realm and region has its own regional rows, and only the studio knows whether it means that.
// It reads the rules' source text, and looks for a claim: a player's row that one rule checks, writes and pays for.
import { refuseNewCode } from '../../base/former-code.ts';
import { loadingSources } from '../../base/loading-sources.ts';
import type { Atlas } from '../../world/terrain/atlas.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { codeIn, sourcesOf } from '../core/rule-sources.ts';
import { having, isTable, type Table } from '../core/table.ts';

const REWARD = /\b(?:send|ask)\(|\.(?:give|earn)\(/;
const CONDITION = /\bif\b|&&|\|\||(?<!\?)\?(?![?.])/;
/** A spot of the Earth lies in one region. */
const PLACE_CHECK = /\b(?:isNear|standsAt)\b/;

/** Throws `InvalidInputError` with the line to write. `atlas` is `undefined` on the Earth. */
export function refuseRepeatedClaims(
  features: Readonly<Record<string, { readonly '~plan': FeaturePlan }>>,
  atlas: Atlas | undefined,
): void {
  // One region runs all maps. A test on the Earth decides itself where its players go.
  if (atlas === undefined ? loadingSources().length === 0 : atlas.hasRealms !== true) return;
  for (const [name, { '~plan': plan }] of Object.entries(features)) {
    const claims = plan.guarantee === 'regional' && plan.isStock !== true ? claimsIn(plan, atlas) : undefined;
    if (claims === undefined) continue;
    const area = atlas === undefined ? 'region' : 'realm';
    refuseNewCode(
      `each ${area} has its own rows of ${name}.${claims}, so a player could claim the same reward in each. ` +
        `Move the table and its rule to a linearizable feature. To allow one in each ${area}, write ${claims}: table({ … }).inEachRegion()`,
    );
  }
}

function claimsIn(plan: FeaturePlan, atlas: Atlas | undefined): string | undefined {
  const tables = Object.entries(plan.parts).filter(([, part]) => isTable(part) && mayHoldClaims(part));
  const rules = tables.length === 0 ? [] : sourcesOf(plan).map((source) => codeIn(source));
  const rewarding = rules.filter(
    (code) => REWARD.test(code) && CONDITION.test(code) && (atlas !== undefined || !PLACE_CHECK.test(code)),
  );
  return tables.find(([table, part]) => {
    const calls = (code: string, ...methods: readonly string[]): boolean =>
      code.matchAll(/([\w$]+)\.(\w+)\(/g).some(([, part, method = '']) => part === table && methods.includes(method));
    const checking = rewarding.filter((code) => calls(code, 'get'));
    if (checking.length === 0) return false;
    const all = [...rules, ...loadingSources().map((source) => codeIn(source))];
    const uses = (...methods: readonly string[]): boolean => all.some((code) => calls(code, ...methods));
    const flags = isTable(part) && !uses('put', 'delete') ? Object.keys(part.columns) : [];
    const updating = checking.filter((code) => calls(code, 'update'));
    if (flags.some((flag) => isSetForGood(flag, updating, all))) return true;
    // A row that rules or their helpers change or delete is a state, such as a fighter's health.
    return checking.some((code) => calls(code, 'insert', 'put')) && !uses('update', 'add', 'delete');
  })?.[0];
}

/** Whether one of these rules reads the column and sets it to `true`, and no code writes another value there. */
function isSetForGood(column: string, rules: readonly string[], all: readonly string[]): boolean {
  const name = column.replaceAll(/\W/g, '.');
  const [reads, sets] = [new RegExp(`\\.${name}\\b`), new RegExp(`\\b${name}: true\\b`)];
  const clears = new RegExp(`\\.update\\([^;]*(?:[\\s{,]${name}\\b(?!: true)|\\.{3})`);
  return rules.some((code) => reads.test(code) && sets.test(code)) && !all.some((code) => clears.test(code));
}

/** A row with a place, a bag or a look belongs to its region. */
function mayHoldClaims(table: Table): boolean {
  const isLocal = (['place', 'bag', 'seen'] as const).some((trait) => having(table, trait).length > 0);
  if (isLocal || table.isInEachRegion === true || table.zoned?.of !== undefined) return false;
  return having(table, 'key').some((name) => table.columns[name]?.['~column'].personal?.kind === 'player');
}
