// Finds the rows that one player's way has come close to, in the order of the way.
//
// `services/space/close-meetings.ts` has one for each player.
// Invariant: a rule meets the same row and player again only after they have been apart, or `.opened` has reset the row.
import { mayBeWithin } from '../../base/earth.ts';
import { straightMm } from '../../base/height.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { placeAt } from '../../wire/spot.ts';
import { apartMetres, type MetRow, type MetRows, type MetRule } from '../hooks/looking.ts';
import { closestShare, type Leg, placeAlong } from './trail.ts';

export interface CloseRule {
  readonly feature: string;
  readonly rule: MetRule;
  readonly rows: MetRows;
}

/** Rows that walk do so between these times, while the player walks the legs. */
export interface Sweep {
  readonly rules: readonly CloseRule[];
  readonly fromMs: number;
  readonly toMs: number;
}

export interface PassedRow extends MetRow, Omit<CloseRule, 'rows'> {
  readonly id: string;
  /** The player was closest to the row here. */
  readonly passedAt: Place;
}

interface Contact extends PassedRow {
  /** The player came within reach so far along the leg. It's `undefined` if they stayed just beyond. */
  readonly entersMm: number | undefined;
  readonly staysClose: boolean;
}

/** Stands for the reset of a row at which the player has only arrived. */
const NEVER_MET = Infinity;

export class PassedRows {
  /** The player has met these, and is still close to them. Each has the reset that its rule has seen. */
  readonly #close = new Map<string, number | undefined>();

  /** The player meets none of the rows at this place, until they have been apart. */
  arrive(leg: Leg, sweep: Sweep): void {
    for (const { id } of this.along([leg], sweep, Infinity)) this.#close.set(id, NEVER_MET);
  }

  /** Returns up to `max` new meetings. Further ones come later, if the player is still close then. */
  along(legs: readonly Leg[], { rules, fromMs, toMs }: Sweep, max: number): readonly PassedRow[] {
    const passed: PassedRow[] = [];
    const timeAt = (leg: number): number => fromMs + Math.floor(((toMs - fromMs) * leg) / legs.length);
    for (const [at, leg] of legs.entries()) {
      const contacts = contactsOn(leg, { rules, fromMs: timeAt(at), toMs: timeAt(at + 1) });
      for (const contact of contacts) {
        if (contact.entersMm === undefined || this.#hasMet(contact) || passed.length >= max) continue;
        this.#close.set(contact.id, contact.reset);
        passed.push(contact);
      }
      if (this.#close.size === 0) continue;
      const staying = new Set(contacts.filter(({ staysClose }) => staysClose).map(({ id }) => id));
      for (const id of this.#close.keys()) if (!staying.has(id)) this.#close.delete(id);
    }
    return passed;
  }

  #hasMet({ id, reset }: Contact): boolean {
    return this.#close.has(id) && (reset ?? 0) <= (this.#close.get(id) ?? 0);
  }
}

function contactsOn(leg: Leg, { rules, fromMs, toMs }: Sweep): readonly Contact[] {
  const contacts: Contact[] = [];
  const [middle, lengthMm] = [placeAlong(leg, 0.5), straightMm(leg.from, leg.to)];
  for (const { feature, rule, rows } of rules) {
    const [reachMm, apartMm] = [rule.metres * 1_000, apartMetres(rule) * 1_000];
    const aroundMm = lengthMm / 2 + apartMm;
    for (const { key, place, reset } of rows.around([middle], aroundMm / 1_000)) {
      if (!place.way && !mayBeWithin(middle, place, aroundMm)) continue;
      const own = { from: placeAt(place, fromMs), to: placeAt(place, toMs) };
      const share = closestShare(leg, own);
      const passedAt = placeAlong(leg, share);
      const mm = straightMm(passedAt, placeAlong(own, share));
      if (mm > apartMm) continue;
      const entersMm = mm > reachMm ? undefined : share * lengthMm - Math.sqrt(reachMm * reachMm - mm * mm);
      const staysClose = straightMm(leg.to, own.to) <= apartMm;
      contacts.push({
        id: `${feature}.${rule.at} ${key}`,
        feature,
        rule,
        key,
        place,
        reset,
        passedAt,
        entersMm,
        staysClose,
      });
    }
  }
  return contacts.sort((one, other) => (one.entersMm ?? 0) - (other.entersMm ?? 0));
}
