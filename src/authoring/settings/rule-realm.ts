// Finds the realm whose settings a linearizable rule gets: that of its player, in whichever shard the rule runs.
//
// `settings-reader.ts` asks only while a value differs between realms. A rule without a player gets its log's realm.
import { standIn } from '../../base/sealing/stand-in.ts';
import { realmWithLog } from '../../wire/topology/realms.ts';
import { type Served, SERVICES } from '../../world/core/engine-services.ts';
import type { Surroundings } from '../../world/core/feature.ts';
import { homeHooksOf, type ResidentsService } from '../../world/division/home-hooks.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import { realmsIn } from '../../world/realms/realms-feature.ts';
import { unwatched } from '../../world/tables/table-reader.ts';

/** The twin test keeps the rule's realm under this number, beside those of players. */
const OF_THE_RULE = -1;

export function realmOfRule(ofLog: string): string {
  const log: (Surroundings & Served<ResidentsService>) | undefined = reach.log;
  const realm = log?.[SERVICES]?.realmOf?.(OF_THE_RULE) ?? realmOfCaller(log) ?? ofLog;
  (reach.playerRealms ??= new Map()).set(OF_THE_RULE, realm);
  return realm;
}

function realmOfCaller(here: Surroundings | undefined): string | undefined {
  const homes = homeHooksOf({ here });
  const caller = homes?.guard.caller ?? 0;
  const realms = unwatched(() => realmsIn(here));
  if (homes === undefined || caller === 0 || realms.length < 2) return undefined;
  // Watchers of different realms must not share a result.
  standIn?.watched?.dependOnPlayer();
  const home = homes.homeOf(caller);
  // A home only guesses where a visitor lives.
  if (homes.guard.shard !== 0 && home !== here?.number) homes.guard.needsHub("a visitor's settings");
  return realmWithLog(realms, home)?.name;
}
