// Counts the findings of one feature's code, and has the advice for each kind.
//
// `rule-reach.ts` counts. Nodes show the counts in `status`, and `dev` and `simulate` listen for warnings.
// Invariant: no decision of a log reads the counts. They belong to the loaded code, so a publish starts them again.
import type { Finding } from '../../wire/status/findings.ts';

const PER_ZONE = "If one zone's rows are enough, give the rule { perZone: true }";
const WHOLE = 'If the world will never be divided, give world() the option divisible: false';

const KINDS = {
  scan: ['zones', `A zone has only its own rows. Ask for rows by their key or their player. ${PER_ZONE}`],
  near: ['zones', `A zone has no rows beyond its edge. Let the caller name the row by its ID. ${PER_ZONE}`],
  'two-things': ['zones', `They may be in two zones. Use one rule for each. ${PER_ZONE}`],
  'two-maps': [
    'zones',
    "They may be in two zones. Join maps with together: [['inn', 'cellar']] in the options of tilemaps(), and instances with partOf. " +
      'Or insert a row with a t.id and a timer on the other map, and let that timer do the work there',
  ],
  'new-instance': ['zones', 'The instance may open in another zone. Do that work in .opened'],
  'own-key': ['zones', `A zone doesn't know the keys of another. Make the key a t.id. ${PER_ZONE}`],
  crowd: ['zones', "A zone would have to fetch them all. Use fewer players' rows at a time"],
  'ledger-scan': ['shards', "A shard has only its own players' goods. Keep the total in your own state"],
  'no-owner': ['shards', "A shard can't tell a destroyed item from one elsewhere. Pass its owner too"],
  'many-owners': ['shards', 'A shard would have to fetch them all. Use a gift, or a timer row for each player'],
} as const;

export type FindingKind = keyof typeof KINDS;

/** A rule's further findings aren't counted until these are fixed. */
const PER_RULE_MAX = 8;

/** Completes a refusal to add a zone or a shard. */
export const INDIVISIBLE =
  'the world file has divisible: false, which forbids zones and further shards. Remove that option, and run your tests';

type Listener = (finding: Finding, kind: FindingKind) => void;
let listener: Listener | undefined;

/** Sends each finding of this process to `next`. Returns the previous listener. */
export function hearFindings(next: Listener | undefined): Listener | undefined {
  const previous = listener;
  listener = next;
  return previous;
}

export class Findings {
  readonly #byRule = new Map<string, Map<string, Finding & { times: number }>>();

  get all(): readonly Finding[] {
    return [...this.#byRule.values()].flatMap((ofRule) => Array.from(ofRule.values(), (each) => ({ ...each })));
  }

  /** `access` continues a sentence that begins with the rule. It must not contain a player's text. */
  count(rule: string, kind: FindingKind, access: string): void {
    const ofRule = this.#byRule.get(rule) ?? new Map<string, Finding & { times: number }>();
    let finding = ofRule.get(access);
    if (finding === undefined) {
      const text = describeFinding(rule, kind, access);
      finding = { rule, breaksIn: divisionOf(kind), text, isStrict: true, times: 0 };
      if (ofRule.size < PER_RULE_MAX) this.#byRule.set(rule, ofRule.set(access, finding));
    }
    finding.times += 1;
    listener?.(finding, kind);
  }
}

export function divisionOf(kind: FindingKind): Finding['breaksIn'] {
  return KINDS[kind][0];
}

export function describeFinding(rule: string, kind: FindingKind, access: string): string {
  return `${rule} ${access}. ${KINDS[kind][1]}`;
}

/** Adds the advice that helps only before a world is divided. */
export function withWayOut(text: string): string {
  return `${text}. ${WHOLE}`;
}

/** A studio's features have this mark. It's `off` in a world with `divisible: false`. */
export interface HasFindings {
  readonly name: string;
  readonly '~findings'?: Findings | 'off' | undefined;
}

export function findingsIn(features: readonly HasFindings[]): readonly Finding[] {
  return features.flatMap(({ '~findings': findings }) => (typeof findings === 'object' ? findings.all : []));
}

export function isIndivisible(features: readonly HasFindings[]): boolean {
  return features.some((feature) => feature['~findings'] === 'off');
}

/** Returns why these features can't run on several shards, if the world file forbids that. */
export function shardsForbidden(features: readonly HasFindings[]): string | undefined {
  return isIndivisible(features) ? `The economy can't have several shards: ${INDIVISIBLE}.` : undefined;
}
