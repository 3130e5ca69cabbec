// `playerRealms` as a part of a feature: it names the realm of a player, or of a region.
//
// A home knows only its own residents. So a question about anybody else sends the rule to the hub.
import { InvalidInputError } from '../../base/errors.ts';
import { SANCTIONS } from '../../wire/staff/sanction-calls.ts';
import { realmWithLog } from '../../wire/topology/realms.ts';
import { type Served, SERVICES } from '../../world/core/engine-services.ts';
import type { Surroundings } from '../../world/core/feature.ts';
import { homeHooksOf, type ResidentsService } from '../../world/division/home-hooks.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import { realmsIn } from '../../world/realms/realms-feature.ts';
import { unwatched } from '../../world/tables/table-reader.ts';
import type { Capability } from '../core/capability.ts';
import { HOLDINGS } from '../../wire/economy/goods.ts';

/** The methods by which a rule learns the name of a realm. */
export interface PlayerRealms {
  /** Returns the realm in which a player lives, online or not. Only linearizable rules can ask. */
  of(player: number): string;
  /** Returns the realm whose maps the rule runs on. Only regional rules can ask. */
  here(): string;
  /** Returns whether a player lives in the rule's realm, online or not. Only rules with `perRealm` can ask. */
  isLocal(player: number): boolean;
}

type Log = Surroundings & Served<ResidentsService>;

export const PLAYER_REALMS: PlayerRealms = Object.freeze({
  of(player: number) {
    const { log } = reach;
    if (log === undefined || log.holds !== undefined)
      throw new InvalidInputError("only linearizable rules know a player's realm: in a regional rule, write here()");
    const name = (log as Log)[SERVICES]?.realmOf?.(player) ?? nameOf(log, homeOf(log, player));
    (reach.playerRealms ??= new Map()).set(player, name);
    return name;
  },
  here() {
    const { log } = reach;
    if (log?.holds === undefined)
      throw new InvalidInputError('only regional rules run in one realm: in a linearizable rule, write of(player)');
    return nameOf(log, log.zoneOf ?? log.number);
  },
  isLocal(player: number) {
    if (reach.realm !== undefined) return player > 0 && reach.realm.residents.has(player);
    throw new InvalidInputError('only a rule with { perRealm: true } can ask isLocal(): add it, or write of(player)');
  },
});

/** The part by which a rule learns in which realm a player lives, or in which one it runs. */
export const playerRealms: Capability<PlayerRealms, 'linearizable' | 'regional'> = {
  kind: 'capability',
  // It needs no feature's state, and every log has this one.
  of: SANCTIONS,
  guarantee: 'linearizable',
  readsTables: true,
  open: () => PLAYER_REALMS,
  look: () => PLAYER_REALMS,
};

function homeOf(here: Surroundings, player: number): number {
  const homes = homeHooksOf({ here });
  if (homes === undefined && here.number !== here.homeOf(HOLDINGS))
    throw new InvalidInputError(
      `only the economy knows a player's realm: ask in a feature that needs nothing of ${here.name}`,
    );
  // A rule with `perRealm` is refused for a player of another realm at any size.
  reach.realm?.touches(player);
  if (homes === undefined) return here.number;
  const home = homes.homeOf(player);
  if (homes.guard.shard === 0 || reach.realm !== undefined) return home;
  // The hub may have moved a resident whose slot it has borrowed.
  if (home === here.number) homes.guard.touches(player);
  else homes.guard.needsHub("another player's realm");
  return home;
}

/** A realm's name never changes, so a watched query needn't follow the list. */
function nameOf(here: Surroundings, log: number): string {
  return (
    realmWithLog(
      unwatched(() => realmsIn(here)),
      log,
    )?.name ??
    here.realm?.name ??
    here.firstRealm ??
    ''
  );
}
