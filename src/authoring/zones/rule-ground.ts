// Notes where the things of the running rule lie, and finds a rule that an edge between zones could break.
//
// `table-reach.ts` and the maps report here, also in a log without zones.
// A rule is safe with one thing, or with any things on one map or on joined maps, because a zone takes those whole.
import type { LatLon } from '../../base/earth.ts';
import type { Surroundings } from '../../world/core/feature.ts';
import { reach, RULE_PLAYERS_MAX } from '../../world/findings/rule-reach.ts';
import { cornerOf, plotAt } from '../../world/terrain/plot-grid.ts';
import { zoneGuardOf, zoneHooksOf } from '../../world/division/zone-guard.ts';
import type { Zone } from '../../world/zones/zone.ts';
import { NAMED_PLAYERS_MAX } from '../../world/zones/zoned-calls.ts';
import type { ZoneGuard } from '../../world/partitions/zoning.ts';
import type { FindingKind } from '../../world/findings/findings.ts';
import { hasJoinedMaps, plotsJoinedWith } from '../../world/maps/joined-maps.ts';
import type { Plots } from '../../world/maps/plots.ts';

/** A thing on the Earth has this plot, and so has a deleted one. */
export const NO_MAP = -1;
const PLAYERS_ROWS = "its player's rows";

/** A command, an event or a query goes to the log of its thing. A timer, `joined` or `left` stays in its own. */
export type Movement = 'moves' | 'query' | 'stays';

export interface RuleContext {
  readonly here?: Surroundings | undefined;
  readonly player?: number;
}

class RuleGround {
  /** It rises with each rule, so tables know when to forget the keys that they have seen. */
  run = 0;
  /** It's set for a checked rule in a log with zones. */
  zone: Zone | undefined;
  /** It's set if such a rule can also go to another log. */
  guard: ZoneGuard | undefined;
  #context: RuleContext = {};
  /** It's set in a world with maps. */
  #plots: Plots | undefined;
  #first: string | undefined;
  #plot = NO_MAP;
  /** It's set if the rule stays with a player whose map another log has. */
  #astray: { readonly player: number; readonly place: LatLon } | undefined;
  /** Says whether the rule has used a map of this log that is joined with a map of another log. */
  #isTorn = false;
  #isLacking = false;
  /** Has the plots that this rule has opened. A `floor` belongs to an older dungeon, and an `instance` may lie anywhere. */
  #opened: Map<number, 'floor' | 'instance'> | undefined;

  get isChecked(): boolean {
    return reach.isZoned && !reach.isPerZone;
  }

  begin(context: RuleContext, movement: Movement, plots?: Plots): void {
    reach.enterZones(movement === 'query' ? NAMED_PLAYERS_MAX : RULE_PLAYERS_MAX);
    this.run += 1;
    this.zone = zoneHooksOf(context)?.zone as Zone | undefined;
    this.guard = this.zone === undefined || movement === 'stays' ? undefined : zoneGuardOf(context);
    this.#context = context;
    this.#plots = plots;
    this.#first = movement === 'stays' ? PLAYERS_ROWS : undefined;
    this.#plot = NO_MAP;
    this.#astray = undefined;
    this.#isTorn = false;
    this.#isLacking = false;
    this.#opened = undefined;
    if (movement !== 'query') reach.touches(context.player ?? 0);
  }

  /** The rule stays with the next thing that it uses, and not with a player. */
  startAtThing(): void {
    reach.forget();
    this.run += 1;
    this.#first = undefined;
  }

  /** The rule stays with this player. Returns whether it may use the map under them. */
  startAtPlayer(player: number): boolean {
    if (this.#plots === undefined || !reach.isZoned) return false;
    const { plot, spawn: place } = this.#plots.stayOf(player).map;
    this.#astray = undefined;
    this.startAtThing();
    this.uses('the map under its player', plot);
    if (this.zone?.serves(place) === false) this.#astray = { player, place };
    return true;
  }

  /** Sends the rule and its player's rows to the log with that player's map. Returns `false` if that is this log. */
  followPlayer(): boolean {
    if (this.#astray === undefined) return false;
    this.#watch?.follows?.(this.#astray.player, this.#astray.place);
    return true;
  }

  /** Has the log undo the rule, and run it again shortly. */
  wait(): void {
    this.#watch?.awaitsMap?.();
  }

  /** The rule has opened an instance. `beside` is the plot of a floor that is joined with it. */
  opens(plot: number, beside: number | undefined): void {
    if (!reach.isZoned) return;
    this.#opened ??= new Map();
    this.#opened.set(plot, beside === undefined ? 'instance' : (this.#opened.get(beside) ?? 'floor'));
  }

  /** The rule uses a further thing, which `what` names for the author. */
  uses(what: string, plot: number): void {
    if (this.zone !== undefined) this.#reaches(plot);
    if (this.#first === undefined) {
      this.#first = what;
      this.#plot = plot;
    } else if (!reach.hasFinding && !this.#liesWithFirst(plot)) {
      const isOnMaps = plot !== NO_MAP && (this.#plot !== NO_MAP || this.#first === PLAYERS_ROWS);
      reach.finds(this.#kind(isOnMaps), `uses ${this.#first} and ${what === this.#first ? 'another one' : what}`);
    }
  }

  /** The rule needs rows of the map at this place. If it can, it goes to the zone that has the map. */
  usesMap(what: string, place: LatLon): void {
    if (reach.isZoned) this.#watch?.usesPlace?.(place);
    if (!this.isChecked) return;
    this.#checkAge(what, place);
    this.uses(what, plotAt(place));
    this.#needsMap(what, place);
  }

  /** Does the same for a map's tiles or doors. `perZone` doesn't excuse these, because an unknown wall would look free. */
  usesTiles(what: string, place: LatLon): void {
    this.usesMap(what, place);
    if (!reach.isPerZone || !reach.isZoned) return;
    this.#checkAge(what, place);
    this.uses(what, plotAt(place));
    this.#needsMap(what, place);
  }

  /** The rule needs something that this log doesn't have. */
  lacks(what: string, isMap: boolean): void {
    reach.lacks(this.#kind(isMap), `needs ${what} from another zone`);
    this.#isLacking = true;
    if (this.#isTorn) this.wait();
  }

  get #watch(): ZoneGuard | undefined {
    return zoneGuardOf(this.#context);
  }

  /** A rule can't follow its new instance into another log, because it would open another one there. */
  #checkAge(what: string, place: LatLon): void {
    if (this.#opened?.get(plotAt(place)) === 'instance')
      reach.finds('new-instance', `opens an instance, and uses ${what} there`);
  }

  #needsMap(what: string, place: LatLon): void {
    this.guard?.looked(place);
    if (this.zone?.serves(place) === false) this.lacks(what, true);
  }

  /** Joined maps are apart only for a moment, during a move or after a publish. So a rule that needs both waits. */
  #reaches(plot: number): void {
    if (this.followPlayer() || this.#isTorn || this.#plots === undefined || !hasJoinedMaps(this.#plots)) return;
    const isHere = (each: number): boolean => this.zone?.serves(cornerOf(each)) === true;
    // Waiting undoes the rule, so a floor that it has opened would never arrive.
    const isAwaited = (each: number): boolean => !isHere(each) && this.#opened?.has(each) !== true;
    this.#isTorn =
      plotsJoinedWith(this.#plots, plot).some(isAwaited) && isHere(plot) && this.#opened?.has(plot) !== true;
    if (this.#isTorn && this.#isLacking) this.wait();
  }

  #liesWithFirst(plot: number): boolean {
    if (plot === this.#plot) return plot !== NO_MAP;
    return this.#plots !== undefined && plotsJoinedWith(this.#plots, plot).includes(this.#plot);
  }

  #kind(isOnMaps: boolean): FindingKind {
    return isOnMaps && reach.isZoned ? 'two-maps' : 'two-things';
  }
}

export const ground: RuleGround = new RuleGround();
