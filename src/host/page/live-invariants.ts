// The promises of the whole world that are counted all the time, for a corner of the page that stays green.
//
// `page-broadcaster.ts` has one and shows it each look. Whatever was broken once stays broken: a sum that is right again
// does not undo that it was wrong.
import type { NodeStatus } from '../../wire/status/status.ts';
import type { AuditFact, LiveInvariant } from '../../wire/page/watch.ts';
import type { HoldingsTotals, Totals, WorldView } from '../../wire/status/world-view.ts';
import { nameCounts } from '../../system/names.ts';
import { type ReplicaStanding, setBounded } from '../status/agreement.ts';
import { readFact } from '../status/audits.ts';
import { grouped } from '../core/lines.ts';

/** Of terms and epochs: who led in older ones is forgotten. */
const REIGNS_MAX = 4_096;

interface CheckResult {
  readonly text: string;
  readonly isHeld: boolean;
}

export class LiveInvariants {
  /** Who was seen to lead a group in a term, or a region in an epoch. */
  readonly #reigns = new Map<string, string>();
  readonly #broken = new Map<string, string>();

  note(
    { holdings }: Pick<WorldView, 'holdings'>,
    statuses: ReadonlyMap<string, NodeStatus>,
    replicas: readonly ReplicaStanding[],
    audits: readonly AuditFact[],
  ): readonly LiveInvariant[] {
    const found: [string, CheckResult][] = [];
    if (holdings !== undefined) found.push(['gold', countOf(holdings.gold)], ['items', countOf(holdings.items)]);
    if (holdings?.stacks !== undefined) found.push(['stacks', stacksOf(holdings.stacks)]);
    const names = namesOf(audits);
    if (names !== undefined) found.push(['names', names]);
    found.push(['one primary an epoch', this.#reignsOf(statuses)], ['copies agree', agreementOf(replicas)]);
    return found.map(([name, { text, isHeld }]) => {
      if (!isHeld && !this.#broken.has(name)) this.#broken.set(name, text);
      const why = this.#broken.get(name);
      return { name, isHeld: why === undefined, text: why ?? text };
    });
  }

  #reignsOf(statuses: ReadonlyMap<string, NodeStatus>): CheckResult {
    for (const [node, { groups, copies }] of statuses) {
      const reigns = [
        ...groups.filter(({ role }) => role === 'leader').map(({ group, term }) => `${group} in term ${term}`),
        ...copies.filter(({ role }) => role === 'primary').map(({ region, epoch }) => `${region} in epoch ${epoch}`),
      ];
      for (const reign of reigns) {
        const other = this.#reigns.get(reign);
        if (other !== undefined && other !== node)
          return { text: `${other} and ${node} both lead ${reign}`, isHeld: false };
        setBounded(this.#reigns, reign, node, REIGNS_MAX);
      }
    }
    return { text: `${grouped(this.#reigns.size)} seen, one each`, isHeld: true };
  }
}

function countOf({ expected, counted }: Totals): CheckResult {
  return { text: `${grouped(counted)} of ${grouped(expected)}`, isHeld: counted === expected };
}

function stacksOf(stacks: NonNullable<HoldingsTotals['stacks']>): CheckResult {
  const wrong = stacks.find(({ expected, counted }) => expected !== counted);
  if (wrong === undefined) return { text: `${grouped(stacks.length)} kinds add up`, isHeld: true };
  return { text: `${wrong.kind}: ${countOf(wrong).text}`, isHeld: false };
}

/** `undefined` where nobody counts them: a studio may have names of its own. */
function namesOf(audits: readonly AuditFact[]): CheckResult | undefined {
  const counted = readFact(nameCounts, audits.find(({ call }) => call === 'names.audit')?.value);
  if (counted === undefined) return undefined;
  const { names, spellings } = counted;
  return { text: `${grouped(spellings)} different ones of ${grouped(names)} players`, isHeld: names === spellings };
}

function agreementOf(replicas: readonly ReplicaStanding[]): CheckResult {
  const differing = replicas.filter(({ isEqual }) => !isEqual).map(({ group }) => group);
  if (differing.length > 0) return { text: `copies of ${differing.join(', ')} differ`, isHeld: false };
  const compared = replicas.reduce((sum, each) => sum + each.compared, 0);
  return { text: `${compared} compared`, isHeld: true };
}
