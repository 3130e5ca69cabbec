// Gives the figures in a player's sight the types of their tables. It has only types.
//
// `player.ts` adds these methods to `position`, and so does `simulate` for players who walk.
import type { Figure, FigureView, Tracker } from './figures.ts';
import type { Shown } from './stock-world.ts';
import type { ThingOf } from './typed-things.ts';
import type { FigureWith, PointIn } from './typed-points.ts';
import type { KnownOffer } from './world-calls.ts';

type Tables<World> = ThingOf<World, string>;
interface Named {
  readonly of: string;
  readonly row: unknown;
}
type RowsOf<Thing> = { readonly [Each in Extract<Thing, Named> as Each['of']]?: Each['row'] };
interface OfPlayers {
  readonly of: 'players';
  readonly key: number;
  readonly player: number;
  readonly row: Readonly<Record<never, never>>;
}
type PoseIn<Offers> = {
  [Name in keyof Offers]: Offers[Name] extends { readonly pose: infer Pose } ? Pose : never;
}[keyof Offers];
/** The type of a world's pose. It's `never` if the world has none. */
export type PoseOf<World> = PoseIn<KnownOffer<World>>;
interface OfWorld<World> {
  readonly rows: RowsOf<Tables<World>>;
  readonly pose: [PoseOf<World>] extends [never] ? Figure['pose'] : PoseOf<World> | undefined;
}
interface PoseMethod<Pose> {
  /** Shows others the player's pose, such as their aim. Call it as often as you like: the client sends changes. */
  setPose(pose: Pose): void;
}
type With<Drawn, Fields> = Drawn extends unknown ? Shown<Omit<Drawn, keyof Fields> & Fields> : never;
type Typed<World, Kind> = Kind extends Named ? With<FigureWith<PointIn<World>>, Kind & OfWorld<World>> : never;

/** A figure of one table, such as `FigureOf<typeof world, 'arena.foes'>`, or of `players`. Without a table, it's any figure. */
export type FigureOf<World, Table = string> = Typed<World, Extract<Tables<World> | OfPlayers, { readonly of: Table }>>;

interface KindMethods<Of, Drawn> {
  /** Returns the figures of one table, or of `players`. A table whose key is `player` gives the players who have a row. */
  figuresOf(of: Of): readonly Drawn[];
  /** Keeps a view for each figure of one table, or of `players`. `add` makes the view when its figure comes into sight. */
  track(of: Of, add: (figure: Drawn) => FigureView<Drawn>): Tracker;
}
type Takers<World, Kind> = Kind extends Named ? (methods: KindMethods<Kind['of'], Typed<World, Kind>>) => void : never;

/** The methods of `position` that return typed figures. Each table adds an overload, as in `TypedThings`. */
export type TypedFigures<World> = (Takers<World, Tables<World> | OfPlayers> extends (methods: infer All) => void
  ? All
  : unknown) &
  ([PoseOf<World>] extends [never] ? unknown : PoseMethod<PoseOf<World>>);
