// The package's public face: what a studio needs to describe a world and to run a node of it.
//
// Nobody inside imports it. Players' clients have their own face, `bluemarble/client`.
// oxlint-disable-next-line typescript/triple-slash-reference -- A module can't declare the type of `*.csv`.
/// <reference path="./data-files.d.ts" />
export { smtpMailer, type SmtpOptions } from './adapters/mail/smtp.ts';
export { steamLogIn, type SteamOptions } from './adapters/issuers/steam.ts';
export { appleStore, type AppleStoreOptions } from './adapters/stores/apple.ts';
export { googleStore, type GoogleStoreOptions } from './adapters/stores/google.ts';
export { steamStore, type SteamStoreOptions } from './adapters/stores/steam.ts';
export type { SteamListing } from './adapters/stores/steam-listing.ts';
export type {
  BegunOrder,
  ChangesAsked,
  NewOrder,
  Price,
  Store,
  StoreChanges,
  StoreMeans,
  StoreNotice,
  StoreOrder,
  StoreState,
} from './wire/economy/stores.ts';
export { stripeStore, type StripeStoreOptions } from './adapters/stores/stripe.ts';
export type { Capability } from './authoring/core/capability.ts';
export type { PlayerGroups, SightContext } from './authoring/builder/audience-types.ts';
export type {
  Chance,
  CommandContext,
  DueContext,
  Parts,
  QueryContext,
  Send,
  Tell,
  TellNear,
  TellRegion,
  TrySend,
} from './authoring/builder/context.ts';
export type { Guarantee, Other } from './authoring/core/plan.ts';
export { call, type CallShape, type DescribedCall } from './authoring/builder/call.ts';
export { type Crdt, crdt } from './authoring/merging/crdt.ts';
export { type DataOptions, type DataTable, dataTable, type OverridableTable } from './authoring/data/data-table.ts';
export { decimal } from './authoring/data/decimal.ts';
export { feature } from './authoring/define-feature.ts';
export type { Calls, ContextOf, Feature as AuthoredFeature, LooksAround } from './authoring/builder/feature.ts';
export type { HeldItem, Holdings, Stake } from './authoring/goods/ledger-holdings.ts';
export { holdings, type HoldingsPart, type HoldingsWith } from './authoring/holdings.ts';
export type { ItemHoldings, ItemStake, ItemWithProps, OwnedItem } from './authoring/goods/item-holdings.ts';
export { type PlayerRealms, playerRealms } from './authoring/travel/player-realms.ts';
export type { Trip } from './authoring/travel/travel-rules.ts';
export type { Deal } from './world/ledger/trade-limits.ts';
export type { MoveOptions, Owner } from './authoring/goods/goods-moves.ts';
export type { Bag, BagOptions } from './wire/economy/bags.ts';
export type { CatalogueOptions, KindRow } from './authoring/goods/read-catalogue.ts';
export {
  type Effect,
  effect,
  type EffectFunction,
  type EffectOptions,
  type EffectStarter,
} from './authoring/effects/effect.ts';
export { type Webhook, webhook, type WebhookOptions } from './authoring/effects/webhook.ts';
export type { WebhookMeans, WebhookRequest } from './wire/calls/webhooks.ts';
export type { EffectOutcome, EffectTry, RetryAfter } from './world/sagas/effects.ts';
export { layer } from './authoring/layers/layer.ts';
export type { Layer, LayerOptions, TileAddress, Tiles, TilesToRead } from './authoring/layers/layer-api.ts';
export { noise } from './authoring/layers/noise.ts';
export type { TileToGenerate } from './world/layers/generated-tiles.ts';
export type { BlankMap } from './authoring/maps/blank-map.ts';
export type { Body, LevelData, Movement, Point3 } from './base/levels/level.ts';
export type { GameLevel, LevelMaps, LevelObject } from './authoring/maps/levels-api.ts';
export type { GameMap, MapObject, Maps, Ray, RayOptions } from './authoring/maps/maps-api.ts';
export { type Tilemaps, tilemaps, type TilemapsOptions, type TilemapsWithLevels } from './authoring/maps/tilemaps.ts';
export { floorWalker, type WalkedPosition, type WalkTo } from './world/test-players/floor-walker.ts';
export { type Mirror, mirror, type MirrorStatus } from './authoring/mirrors/mirror.ts';
export type { Mirrorable } from './authoring/mirrors/mirror-source.ts';
export type { MirroredGoods } from './authoring/goods/mirrored-goods.ts';
export type { MirroredTable } from './authoring/mirrors/mirrored-table.ts';
export { playerStatus, type PlayerStatuses } from './authoring/players/player-status.ts';
export type { PlayerStatus } from './world/core/player-status.ts';
export { type PlayerNames, playerNames } from './authoring/players/player-names.ts';
export { type Positions, positions } from './authoring/core/positions.ts';
export { type Pose, pose } from './authoring/places/pose.ts';
export type { TellNearOptions } from './authoring/core/tell-near.ts';
export { type Event, event, eventTo, type Push, push } from './authoring/core/push.ts';
export { type Settings, settings, type SettingsMark } from './authoring/settings/settings.ts';
export { reject } from './authoring/core/reject.ts';
export type { StackCounts } from './wire/economy/goods.ts';
export type { Cost, CostRefusal } from './authoring/region-goods/cost-types.ts';
export type { Order, OrderRefusal, RegionGoods } from './authoring/region-goods/order-types.ts';
export type { Answering, Ask, Asked, Replied, RequestCall } from './authoring/requests/request-types.ts';
export type { PastSight } from './authoring/places/look-types.ts';
export type { Near, OwnSight, Sight } from './authoring/core/sight.ts';
export {
  type Impossible,
  type Merged,
  type Reading,
  removed,
  type Rows,
  type Table,
  table,
  type ToRead,
} from './authoring/core/table.ts';
export type { PlainGrid } from './authoring/maps/map-data.ts';
export type { Answer, StandardSchema, Taken } from './authoring/core/call-types.ts';
export { takes, type Taking } from './authoring/builder/takes.ts';
export { type World, world } from './authoring/world.ts';
export type { WorldOptions } from './authoring/options/world-options.ts';
export type { CsvFile } from './base/data-file.ts';
export type { Outcome } from './base/errors.ts';
export { flat, metresOf } from './base/flat-map.ts';
export { InvalidInputError } from './base/errors.ts';
export { type NodeId, nodeId } from './base/id.ts';
export type { BlocksOption } from './base/blocks-option.ts';
export type { MapPick } from './base/map-blocks.ts';
export type { MapEdge } from './base/tile-edges.ts';
export type { MapData } from './base/tile-grid.ts';
export { Checkpoints } from './runtime/checkpoints.ts';
export type { CopyStorage } from './runtime/copy-journal.ts';
export { Journal } from './runtime/journal.ts';
export type {
  Cache,
  Clock,
  CommandLog,
  Dialler,
  Disk,
  DiskFile,
  Entropy,
  Identity,
  Issuers,
  Logger,
  LogLevel,
  PeerListener,
  Peers,
  PlayerLink,
  PlayerListener,
  Secrets,
  Streams,
  Tap,
} from './runtime/ports.ts';
export type { WorldNodeOptions, NodePorts, Storage } from './services/core/node-role.ts';
export { startWorldNode, type WorldNode } from './services/node.ts';
export { Incarnations, type IncarnationStore } from './services/topology/incarnations.ts';
export { soundTopology, validateTopology } from './services/topology/topology-rules.ts';
export {
  type GroupPlan,
  type NodePlan,
  parseTopology,
  type RegionPlan,
  seedTopology,
  type Topology,
} from './services/topology/topology.ts';
export { type Column, type Columns, type Removed, t } from './wire/columns.ts';
export type { Mail, Mailer, MailMeans } from './wire/accounts/email.ts';
export type { IssuerLogIn, LogIns, StoreLogIn } from './wire/accounts/log-ins.ts';
export type { Call, FeatureOffer, Offering, Rejection } from './wire/calls/offer.ts';
export { placeAt, type Spot, type Way } from './wire/spot.ts';
export type { NodeStatus } from './wire/status/status.ts';
export { stockFeatures } from './presets/registry.ts';
export type { Feature } from './world/core/feature.ts';
export type { ListedFeature, NewPlayers } from './world/core/world-setup.ts';
