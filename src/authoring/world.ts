// Builds the list of `Feature`s that `bluemarble up --world` runs. The list's type keeps the types of its calls.
import { InvalidInputError } from '../base/errors.ts';
import { standIn } from '../base/sealing/stand-in.ts';
import type { Catalogued, PropsOf } from '../wire/economy/goods.ts';
import type { Listing, MapKindsOf, Mapped, Offering } from '../wire/calls/offer.ts';
import type { Feature } from '../world/core/feature.ts';
import type { WorldMaps } from '../world/maps/plots.ts';
import { bareSetup, type ListedFeature } from '../world/core/world-setup.ts';
import { asIndivisible, takeDivisible, withFindings } from './options/divisible.ts';
import { type Taker, routeTo } from './events/event-routes.ts';
import type { OfferedBy } from './builder/feature.ts';
import { optionsOf } from './core/described.ts';
import { loggedFeature } from './logged-feature.ts';
import { withFormerPositions } from './places/former-positions.ts';
import { refuseLooks } from './places/looks.ts';
import { takeMadeStock, type WithMadeStock } from './options/made-stock.ts';
import { plotsFeature } from './maps/plots-feature.ts';
import { refuseAudiences } from './audiences/refuse-audiences.ts';
import { worldMapsOf } from './maps/world-maps.ts';
import { mergingFeature } from './merging/merging-feature.ts';
import { mirrorFeatures } from './mirrors/mirror-features.ts';
import { takeLevel, type WithoutLevel } from './options/former-level.ts';
import { markGuarded, withGuards } from './options/hand-written.ts';
import { withSealedPlans } from './options/sealed-features.ts';
import { Names, type MadeStock } from './core/names.ts';
import type { SomeFeature } from './core/plan.ts';
import { repliesFeature } from './requests/replies-feature.ts';
import { requestsFeature } from './requests/requests-feature.ts';
import { Requests } from './requests/requests.ts';
import { refuseTradeRules } from './goods/trade-rules.ts';
import { refuseHearing, visitFeatures } from './visits/visits.ts';
import {
  catalogueIn,
  isOptions,
  refuseMisplaced,
  setupBy,
  tradeLimitsBy,
  type WorldOptions,
} from './options/world-options.ts';
import { refuseUnfitDefaults } from './options/refuse-defaults.ts';
import { refuseKindTables } from './options/refuse-kind-tables.ts';
import { refuseUntracedTexts } from './core/untraced-texts.ts';
import { refuseUnownedTexts } from './core/written-texts.ts';
import { refuseWebhooks } from './effects/webhook.ts';
import { refuseOwners } from './homes/refuse-owners.ts';
import { refuseBags } from './bags/refuse-bags.ts';
import { refuseUnendedHolds } from './goods/unended-holds.ts';
import { bagStaffCalls } from './bags/bag-staff.ts';
import { guildBagFeatures } from './bags/guild-bags.ts';
import { changedFeatures } from './changed/changed-feature.ts';
import { regionGoodsFeatures } from './region-goods/hub/region-goods.ts';
import { hasBags, listsGoods } from './region-goods/region-part.ts';
import type { Assembled } from './logged-calls.ts';
import { actingFeature } from './acting-feature.ts';
import { BAG_STAFF } from '../wire/economy/bags.ts';
import { kindsOf } from './core/part-kind.ts';
import { withChangeHandler } from './changed/changed-in-realm.ts';
import { refuseRepeatedClaims } from './travel/repeated-claims.ts';
import { travelFeature } from './travel/travel-feature.ts';
import { refuseTravelRules } from './travel/travel-rules.ts';
import { regionsInRealms } from './travel/realm-routes.ts';
import { calendarFeatures } from './settings/calendar/calendar-features.ts';
import { stockFeature } from './stock-feature.ts';
import type { FeatureState } from './core/feature-state.ts';

type Features = Readonly<Record<string, SomeFeature>>;
/** The properties of items, if one of the features has a part from `holdings.with()`. */
type PropsIn<F extends Features> = { [Name in keyof F]: PropsOf<F[Name]['parts'][keyof F[Name]['parts']]> }[keyof F];
type MapKindsIn<F extends Features> = {
  [Name in keyof F]: MapKindsOf<F[Name]['parts'][keyof F[Name]['parts']]>;
}[keyof F];

/**
 * The list of features that `world()` returns. Clients and tests take the types of their calls from it. `Stock` holds
 * the names of the listed stock features.
 */
export interface World<F extends Features, Stock extends string = string>
  extends
    ReadonlyArray<Feature>,
    Offering<{ readonly [Name in keyof F]: OfferedBy<F[Name]> }>,
    Listing<Stock>,
    Mapped<MapKindsIn<F>>,
    Catalogued<PropsIn<F>> {}

/**
 * Builds a world from features, and gives each feature its name. Make the result the default export of your world file.
 * `options` lists the stock features that the world has. It has no others, and new players get only `newPlayers`.
 * Pass features that write their own bytes, and those from `convergentFeature()` and `sagaFeature()`, as further
 * arguments.
 *
 * @example
 * export default world({ waves }, { stock: [chat], newPlayers: { gold: 100 } });
 */
export function world<F extends Features, Listed extends ListedFeature | MadeStock = never>(
  features: F,
  options?: WorldOptions<Listed> | Feature,
  ...others: readonly Feature[]
): World<WithMadeStock<F, Listed>, Listed['name']> {
  standIn?.prepareSealing?.();
  const { isDivisible, options: withLevel } = takeDivisible(options);
  const { hasSetup, hasShortKeys, options: rest } = takeLevel(withLevel);
  const { features: all, helpers: ofStock, options: last } = takeMadeStock(features, rest);
  const hasOptions = isOptions(last);
  const further = hasOptions || last === undefined ? others : [last as Feature, ...others];
  refuseMisplaced([...Object.values(all), ...further]);
  const sealed = withSealedPlans(withFormerPositions(all, options));
  const built = worldFrom(
    isDivisible ? withFindings(sealed) : sealed,
    { options: hasOptions ? last : undefined, hasSetup, ofStock },
    further.map((each) => withGuards(each, { isDivisible, hasShortKeys })),
  );
  const list: readonly Feature[] = (isDivisible ? built : built.map(asIndivisible)).map(markGuarded);
  return list as World<WithMadeStock<F, Listed>, Listed['name']>;
}

function worldFrom(
  features: Features,
  { options, hasSetup, ofStock }: Pick<WithoutLevel, 'options' | 'hasSetup'> & { readonly ofStock: readonly Feature[] },
  further: readonly Feature[],
): readonly Feature[] {
  // An invalid entry of `further` has no name. The check of the whole world file reports it.
  const own = [...Object.keys(features), ...further.map((feature) => feature?.name)];
  const parts = Object.values(features).flatMap((feature) => Object.values(feature?.parts ?? {}));
  const catalogue = catalogueIn(parts as readonly object[]);
  const trade = tradeLimitsBy(options, features);
  const hasOptions = options !== undefined || catalogue !== undefined || trade.guards.length > 0;
  // A list without options may become a part of a longer one. So `presets/exported-features.ts` adds its `$setup`.
  const setup = hasOptions ? [setupBy(options ?? {}, own, { catalogue, trade })] : hasSetup ? [bareSetup(trade)] : [];
  const names = new Names(features);
  refuseAudiences(features);
  if (catalogue !== undefined) refuseUnendedHolds(features);
  const requests = Requests.of(features, names);
  const { copies, senders } = mirrorFeatures(features, names);
  const maps = worldMapsOf(features);
  refuseRepeatedClaims(features, maps?.atlas);
  const kinds = new Set(Object.values(features).flatMap(({ '~plan': plan }) => kindsOf(plan)));
  const helpers = [...kinds].flatMap((kind) => kind.helpers?.(features) ?? []);
  const whole = { features, names, requests, maps, isAmongBags: Object.values(features).some(hasBags) };
  const all = Object.entries(features).map(([name, feature]) => featureOf(name, feature, whole));
  all.push(...Object.entries(features).flatMap(([name, each]) => changedFeatures(describedIn(name, each, whole))));
  const ofGuilds = Object.entries(features).flatMap(([name, each]) => guildBagFeatures(describedIn(name, each, whole)));
  all.push(...new Set(ofGuilds));
  if (requests !== undefined) all.push(...carriersOf(requests, whole));
  all.push(...helpers);
  if (maps?.atlas.hasRealms === true) all.push(travelFeature as Feature);
  if (whole.isAmongBags) all.push(bagStaff());
  const plans = Object.values(features).map(({ '~plan': plan }) => plan);
  const added = [...visitFeatures(plans, maps), ...(maps === undefined ? [] : [plotsOf(maps, whole)])];
  const goods = regionGoodsFeatures(
    Object.entries(features).map(([name, feature]) => describedIn(name, feature, whole)),
    catalogue,
    loggedFeature,
  );
  const calendar = calendarFeatures({ features, hasRealms: maps?.atlas.hasRealms === true, assemble: hiddenFeature });
  return [
    ...setup,
    ...calendar,
    ...added,
    ...copies,
    ...ofStock,
    ...goods.first,
    ...all,
    ...senders,
    ...goods.last,
    ...further,
  ];
}

interface WholeWorld extends Pick<Assembled, 'names' | 'requests'> {
  readonly features: Features;
  readonly maps: WorldMaps | undefined;
  readonly isAmongBags: boolean;
}

/** It's written as a stock feature is, but comes and goes with the studio's code. */
function hiddenFeature(name: string, rules: SomeFeature): Feature<FeatureState> {
  return { ...(stockFeature(name, rules) as Feature<FeatureState>), stockName: undefined };
}

function bagStaff(): Feature {
  return { ...(actingFeature(BAG_STAFF, 'holdings', bagStaffCalls()) as Feature), stockName: undefined };
}

function plotsOf(maps: WorldMaps, o: WholeWorld): Feature {
  const hearers = Object.entries(o.features).flatMap(([name, feature]) => {
    const { opened: runs, formerly } = feature['~plan'];
    if (runs === undefined) return [];
    return [{ feature: name, formerly, runs, options: optionsOf(describedIn(name, feature, o), `${name} opened`) }];
  });
  return plotsFeature(maps, hearers) as Feature;
}

/** Returns the two features that carry a world's requests and their replies. */
function carriersOf(requests: Requests, o: WholeWorld): readonly Feature[] {
  const askers = Object.entries(o.features).filter(([, { guarantee }]) => guarantee === 'regional');
  const rules = askers.flatMap(([name, feature]) =>
    (feature['~plan'].replied ?? []).map(({ from, request: asked, run }) => {
      const request = requests.named(from, asked, name);
      const options = optionsOf(describedIn(name, feature, o), `${name} replied ${request.call}`);
      return { feature: name, request, run, options };
    }),
  );
  const names = askers.map(([name]) => name);
  return [requestsFeature(requests), repliesFeature(requests, names, rules)] as readonly Feature[];
}

function featureOf(name: string, feature: SomeFeature, o: WholeWorld): Feature {
  const { '~plan': plan, guarantee } = feature;
  refuseNames(name, feature);
  if (guarantee === 'ephemeral') {
    throw new InvalidInputError(`"${name}" is ephemeral, but only positions are so far: make it regional`);
  }
  refuseHearing(name, plan);
  refuseLooks(name, plan);
  refuseTradeRules(name, plan);
  refuseTravelRules(name, plan);
  refuseWebhooks(name, plan);
  refuseKindTables(name, plan);
  refuseUnfitDefaults(name, plan);
  refuseOwners(name, plan);
  refuseUnownedTexts(name, plan);
  refuseUntracedTexts(name, plan);
  refuseBags(name, o.maps === undefined ? plan : { ...plan, maps: o.maps });
  const isMerging = guarantee === 'convergent' || guarantee === 'tunable';
  if (isMerging && Object.values(plan.callers).some((caller) => caller !== 'player')) {
    throw new InvalidInputError(
      `"${name}" is ${guarantee}: operators and services call linearizable and regional features only`,
    );
  }
  if (isMerging) return mergingFeature(name, guarantee, plan);
  return loggedFeature(describedIn(name, feature, o)) as Feature;
}

function describedIn(name: string, { parts, '~plan': plan }: SomeFeature, o: WholeWorld): Assembled {
  const takersOf = (event: string): readonly Taker[] =>
    Object.entries(o.features).flatMap(([taker, { guarantee, '~plan': its }]) => {
      const handler = its.taken.find((each) => each.event === event && each.from?.parts === parts);
      return handler ? [{ name: taker, guarantee, isOnMaps: o.maps !== undefined, owner: handler.owner }] : [];
    });
  const placed = o.maps !== undefined && plan.guarantee === 'regional' ? { ...plan, maps: o.maps } : plan;
  const { names, requests, isAmongBags } = o;
  const extended = kindsOf(plan).reduce(
    (former, kind) => kind.extendPlan?.(name, former, o.features) ?? former,
    withChangeHandler(name, placed),
  );
  const inRealms = o.maps?.atlas.hasRealms === true ? regionsInRealms : undefined;
  return {
    name,
    plan: extended,
    names,
    requests,
    isAmongBags,
    hasOutcomes: requests !== undefined || Object.values(o.features).some(listsGoods),
    routeOf: (event) => routeTo(takersOf(event), plan, inRealms),
  };
}

/** A client has its own `session` and `position`, and `await` would call a `then`. */
const NAMES_TAKEN: readonly string[] = ['session', 'position', 'then'];

/** A client finds each call and push of a feature by its name, so no two may share one. */
function refuseNames(feature: string, { parts, '~plan': { commands, queries } }: SomeFeature): void {
  const pushes = Object.entries(parts).flatMap(([name, { kind }]) => (kind === 'push' ? [name] : []));
  const names = [...Object.keys(commands), ...Object.keys(queries), ...pushes];
  if (NAMES_TAKEN.includes(feature)) {
    throw new InvalidInputError(`clients have a "${feature}" of their own: give your feature another name`);
  }
  if (names.includes('then')) throw new InvalidInputError(`await would call ${feature}.then: give it another name`);
  const twice = names.find((name, place) => names.indexOf(name) !== place);
  if (twice === undefined) return;
  throw new InvalidInputError(`players would find two things as ${feature}.${twice}: give one of them another name`);
}
