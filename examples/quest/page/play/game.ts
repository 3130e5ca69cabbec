// What all parts of the page share: the player's connection, the scene, and the values that several panels show.
import type { Outcome, Player } from 'bluemarble/client';
import { type Live, liveStore, type Store } from 'bluemarble/stores';
import type world from '../../world.ts';
import { toast } from '../panels/notices.ts';
import { Scene } from '../view/scene.ts';
import { sentenceFor } from './sentences.ts';

/** The world file gives the types of all calls. Its code never reaches the browser. */
export type Me = Player<typeof world>;
export type AnswerOf<Call extends (args: never) => { orThrow(): Promise<unknown> }> = Awaited<
  ReturnType<ReturnType<Call>['orThrow']>
>;
export type Bag = AnswerOf<Me['holdings']['mine']>;
export type Item = Bag['items'][number];
export type Ware = AnswerOf<Me['shop']['catalogue']>[number];
export type Sheet = AnswerOf<Me['field']['me']>;
export type Party = AnswerOf<Me['parties']['mine']>;

/** Holds a value of the page itself, and calls its listeners at once and after each change. */
export class Signal<Value> {
  value: Value;
  readonly #listeners: ((value: Value) => void)[] = [];

  constructor(value: Value) {
    this.value = value;
  }

  set(value: Value): void {
    this.value = value;
    for (const listener of this.#listeners) listener(value);
  }

  subscribe(listener: (value: Value) => void): void {
    this.#listeners.push(listener);
    listener(this.value);
  }
}

export class Game {
  readonly me: Me;
  readonly scene: Scene;
  readonly wares: Store<Live<readonly Ware[]>>;
  readonly bag: Store<Live<Bag>>;
  readonly sheet: Store<Live<Sheet>>;
  readonly party: Store<Live<Party>>;
  /** Changes whenever another player's name arrives. */
  readonly names = new Signal(new Map<number, string>());

  constructor(me: Me) {
    this.me = me;
    this.scene = new Scene(me.session.player);
    this.wares = liveStore(me.shop.catalogue);
    this.bag = liveStore(me.holdings.mine);
    this.sheet = liveStore(me.field.me);
    this.party = liveStore(me.parties.mine);
  }

  wareOf(kind: string): Ware | undefined {
    return this.wares.get().value?.find((ware) => ware.kind === kind);
  }

  /** Returns a stand-in until the name has arrived. */
  nameOf(player: number): string {
    if (!this.names.value.has(player)) void this.#askName(player);
    return this.names.value.get(player) ?? '';
  }

  /** Waits for a command's answer, and shows the player a sentence unless it's `done`. */
  async act(call: Promise<Outcome<unknown>>): Promise<boolean> {
    const outcome = await call;
    if (outcome.kind !== 'done') toast(sentenceFor(outcome));
    return outcome.kind === 'done';
  }

  async #askName(player: number): Promise<void> {
    this.names.value.set(player, '…');
    // The gateway knows most names, also while its realm is cut off.
    const known = await this.me.position.of({ players: [player] });
    const name = known.kind === 'done' && known.value[0]?.name;
    if (name) return this.names.set(this.names.value.set(player, name));
    const answer = await this.me.names.of({ player });
    if (answer.kind === 'done' || answer.kind === 'rejected') {
      this.names.set(this.names.value.set(player, (answer.kind === 'done' && answer.value.name) || `Hero ${player}`));
    } else this.names.value.delete(player);
  }
}
