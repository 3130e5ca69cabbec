// Notes where the things of the running rule lie, and finds a rule that an edge between zones could break.
//
// `table-reach.ts` and the maps report here, also in a log without zones.
// A rule is safe with one thing, or with any things on one map, because a zone takes whole maps.
import type { LatLon } from '../../base/earth.ts';
import type { Surroundings } from '../../world/feature.ts';
import { reach, RULE_PLAYERS_MAX } from '../../world/findings/rule-reach.ts';
import { plotAt } from '../../world/maps/plot-grid.ts';
import { zoneGuardOf, zoneHooksOf } from '../../world/zones/zone-guard.ts';
import type { Zone } from '../../world/zones/zone.ts';
import { NAMED_PLAYERS_MAX } from '../../world/zones/zoned-calls.ts';
import type { ZoneGuard } from '../../world/zones/zoning.ts';

/** A thing on the Earth has this plot, and so has a deleted one. */
export const NO_MAP = -1;

/** A command, an event or a query goes to the log of its thing. A timer, `joined` or `left` stays in its own. */
export type Movement = 'moves' | 'query' | 'stays';

export interface RuleContext {
  readonly here?: Surroundings | undefined;
  readonly player?: number;
}

class RuleGround {
  /** It rises with each rule, so tables know when to forget the keys that they have seen. */
  run = 0;
  /** It's set for a rule of API level 3 in a log with zones. Older rules keep their answers. */
  zone: Zone | undefined;
  /** It's set if such a rule can also go to another log. */
  guard: ZoneGuard | undefined;
  #first: string | undefined;
  #plot = NO_MAP;

  get isChecked(): boolean {
    return reach.isZoned && !reach.isPerZone;
  }

  begin(context: RuleContext, movement: Movement): void {
    reach.enterZones(movement === 'query' ? NAMED_PLAYERS_MAX : RULE_PLAYERS_MAX);
    this.run += 1;
    this.zone = reach.isStrict ? (zoneHooksOf(context)?.zone as Zone | undefined) : undefined;
    this.guard = this.zone === undefined || movement === 'stays' ? undefined : zoneGuardOf(context);
    this.#first = movement === 'stays' ? "its player's rows" : undefined;
    this.#plot = NO_MAP;
    if (movement !== 'query') reach.touches(context.player ?? 0);
  }

  /** The rule stays with the next thing that it uses, and not with a player. */
  startAtThing(): void {
    reach.forget();
    this.run += 1;
    this.#first = undefined;
  }

  /** The rule uses a further thing, which `what` names for the author. */
  uses(what: string, plot: number): void {
    if (this.#first === undefined) {
      this.#first = what;
      this.#plot = plot;
    } else if ((plot === NO_MAP || plot !== this.#plot) && !reach.hasFinding) {
      reach.finds('two-things', `uses ${this.#first} and ${what === this.#first ? 'another one' : what}`);
    }
  }

  /** The rule needs rows of the map at this place. If it can, it goes to the zone that has the map. */
  usesMap(what: string, place: LatLon): void {
    if (!this.isChecked) return;
    this.uses(what, plotAt(place));
    this.guard?.looked(place);
    if (this.zone?.serves(place) === false) reach.lacks('two-things', `needs ${what} from another zone`);
  }
}

export const ground: RuleGround = new RuleGround();
