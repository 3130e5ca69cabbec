// Finds the realms whose regions get a studio's event, in a world with `realms: true`.
//
// `world.ts` gives it to `event-routes.ts`. A rule that belongs to no realm must name one, even while the world is one
// realm. Otherwise an event that puts a prize on a map would one day put it there in every realm.
import { InvalidInputError } from '../../base/errors.ts';
import { heirOf, type RealmPlan, realmWithLog } from '../../wire/topology/realms.ts';
import { type Served, SERVICES } from '../../world/core/engine-services.ts';
import type { Surroundings } from '../../world/core/feature.ts';
import type { ResidentsService } from '../../world/division/home-hooks.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import { realmsIn } from '../../world/realms/realms-feature.ts';
import { MAPS_ORIGIN } from '../../world/terrain/terrain.ts';
import { PLAYER_REALMS } from './player-realms.ts';

const WAYS = "pass { player }, { realm: 'NAME' } or { everyRealm: true } as the third argument of send()";

/** Node runs world files without checking their types, so `aim` may be anything. Throws `InvalidInputError`. */
export function regionsInRealms(here: Surroundings & Served<ResidentsService>, aim: unknown): readonly number[] {
  const { realms, log } = here[SERVICES]?.knownRealms?.() ?? { realms: realmsIn(here), log: here.number };
  const [nearest, isRegional] = [here.regionAt?.(MAPS_ORIGIN) ?? 0, here.holds !== undefined];
  const named = (name: string): number =>
    realms.length === 0 && name === here.firstRealm ? nearest : regionOfRealm(realms, name);
  if (aim === undefined) {
    if (isRegional) return [nearest];
    if (reach.realm === undefined) throw new InvalidInputError(`say which realm gets this event: ${WAYS}`);
    return [realmWithLog(realms, log)?.region ?? nearest];
  }
  const fields = Object(aim) as Readonly<Record<string, unknown>>;
  const { realm, player, everyRealm } = Object.keys(fields).length === 1 ? fields : ({} as typeof fields);
  if (typeof realm === 'string') return [named(realm)];
  if (typeof player === 'number' && Number.isSafeInteger(player) && player > 0)
    return [isRegional ? nearest : named(PLAYER_REALMS.of(player))];
  if (everyRealm !== true) throw new InvalidInputError(`${JSON.stringify(aim)} names no realm: ${WAYS}`);
  return realms.length === 0 ? [nearest] : realms.flatMap(({ state, region }) => (state === 'merged' ? [] : region));
}

/** A merged realm's name leads to the realm that has its players. */
function regionOfRealm(realms: readonly RealmPlan[], name: string): number {
  const realm = realms.find((each) => each.name === name);
  if (realm === undefined) throw new InvalidInputError(`the world has no realm "${name}": name one that it has`);
  return heirOf(realms, realm, ['merged']).region;
}
