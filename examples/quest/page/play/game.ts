// What all parts of the page share: the player's connection, the scene, and the values that several panels show.
import type { Outcome, Player } from 'bluemarble/client';
import type world from '../../world.ts';
import { toast } from '../panels/notices.ts';
import { Scene } from '../view/scene.ts';
import { sentenceFor } from './sentences.ts';

/** The world file gives the types of all calls. Its code never reaches the browser. */
export type Me = Player<typeof world>;
export type AnswerOf<Call extends () => { orThrow(): Promise<unknown> }> = Awaited<
  ReturnType<ReturnType<Call>['orThrow']>
>;
export type Bag = AnswerOf<Me['holdings']['mine']>;
export type Item = Bag['items'][number];
export type Ware = AnswerOf<Me['shop']['catalogue']>[number];
export type Sheet = AnswerOf<Me['field']['me']>;
export type Party = AnswerOf<Me['parties']['mine']>;

/** Holds the latest value of something, and calls its listeners after each change. */
export class Live<Value> {
  #value: Value | undefined;
  readonly #listeners: ((value: Value) => void)[] = [];

  get value(): Value | undefined {
    return this.#value;
  }

  set(value: Value): void {
    this.#value = value;
    for (const listener of this.#listeners) listener(value);
  }

  on(listener: (value: Value) => void): void {
    this.#listeners.push(listener);
    if (this.#value !== undefined) listener(this.#value);
  }
}

export class Game {
  readonly me: Me;
  readonly scene: Scene;
  readonly wares = new Live<readonly Ware[]>();
  readonly bag = new Live<Bag>();
  readonly sheet = new Live<Sheet>();
  readonly party = new Live<Party>();
  /** Changes whenever another player's name arrives. */
  readonly names = new Live<ReadonlyMap<number, string>>();
  readonly #names = new Map<number, string>();

  constructor(me: Me) {
    this.me = me;
    this.scene = new Scene(me.session.player);
    me.shop.catalogue.watch((wares) => this.wares.set(wares));
    me.field.me.watch((sheet) => this.sheet.set(sheet));
    me.parties.mine.watch((party) => this.party.set(party));
    me.holdings.mine.watch((bag) => this.bag.set(bag));
  }

  wareOf(kind: string): Ware | undefined {
    return this.wares.value?.find((ware) => ware.kind === kind);
  }

  /** Returns a stand-in until the name has arrived. */
  nameOf(player: number): string {
    if (!this.#names.has(player)) void this.#askName(player);
    return this.#names.get(player) ?? '';
  }

  /** Waits for a command's answer, and shows the player a sentence unless it's `done`. */
  async act(call: Promise<Outcome<unknown>>): Promise<boolean> {
    const outcome = await call;
    if (outcome.kind !== 'done') toast(sentenceFor(outcome));
    return outcome.kind === 'done';
  }

  async #askName(player: number): Promise<void> {
    this.#names.set(player, '…');
    const answer = await this.me.names.of({ player });
    if (answer.kind === 'done' || answer.kind === 'rejected') {
      this.names.set(this.#names.set(player, (answer.kind === 'done' && answer.value.name) || `Hero ${player}`));
    } else this.#names.delete(player);
  }
}
