// Shows the bag, the clan, the realms, the tools and an open box. Live queries keep them current.
import type { FigureOf, Player } from 'bluemarble/client';
import type world from '../world.ts';

export type Me = Player<typeof world>;
type Box = FigureOf<typeof world, 'isle.boxes'>;
type Counts = Readonly<Record<string, number>>;
type Piece = 'wall' | 'chest' | 'trap' | 'furnace' | 'stall';
type Contents = { readonly stacks: Counts; readonly perIngot: number; readonly isOurs: boolean };

const WARES = ['wood', 'stone', 'berry'] as const;
const SENTENCES: Record<string, string> = {
  'too-far': 'You can’t reach that. Walk closer.',
  'too-soon': 'Catch your breath first.',
  'no-room': 'You can build only on free grass.',
  'not-enough-items': 'You need more goods for that.',
  'price-changed': 'The price has just changed.',
  locked: 'That belongs to somebody else.',
  peace: 'Nobody fights on the square.',
  friend: 'They are in your clan.',
  'travel-refused': 'The ferry takes nobody who was hurt in the last minute.',
  uncertain: 'The world hasn’t answered yet.',
};

function part(id: string): HTMLElement {
  const element = document.getElementById(id);
  if (!element) throw new Error(`The page lacks #${id}.`);
  return element;
}

function make<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, ...children: (string | Node)[]) {
  const element = document.createElement(tag);
  element.append(...children);
  return element;
}

const button = (onclick: () => unknown, ...label: (string | Node)[]) =>
  Object.assign(make('button', ...label), { onclick });
const listed = (counts: Counts) =>
  Object.entries(counts)
    .map(([kind, count]) => `${count} ${kind}`)
    .join(' · ');

let fading: ReturnType<typeof setTimeout> | undefined;
export function say(text: string, forMs = 3_000): void {
  part('notice').textContent = text;
  clearTimeout(fading);
  fading = setTimeout(() => part('notice').replaceChildren(), forMs);
}

const sayWhy = (reason: string) => say(SENTENCES[reason] ?? `That didn’t work: ${reason.replaceAll('-', ' ')}.`);

/** Tells the player why a call has failed. */
export async function explain(call: PromiseLike<{ kind: string; reason?: string }>, success?: string): Promise<void> {
  const { kind, reason = kind } = await call;
  if (kind !== 'done') sayWhy(reason);
  else if (success) say(success);
}

export class Panels {
  tool: Piece | 'hand' = 'hand';
  readonly #me: Me;
  #bag: Counts = {};
  #open: { box: number; row: Box['row']; contents?: Contents; stop: () => void } | undefined;

  constructor(me: Me, costs: Record<Piece, Counts>) {
    this.#me = me;
    me.holdings.mine.watch(({ stacks }) => {
      this.#bag = Object.fromEntries(stacks.map(({ kind, count }) => [kind, count]));
      part('bag').textContent = listed(this.#bag) || 'Your bag is empty.';
      this.#showBox();
    });
    this.#showTools(costs);
    showSettler(me);
    void showRealms(me);
  }

  /** Opens one of the boxes on a spot, and the next one at each call. Returns `false` once it has closed the last. */
  openNext(boxes: readonly Box[]): boolean {
    const next = boxes[boxes.findIndex(({ key }) => key === this.#open?.box) + 1];
    this.#open?.stop();
    this.#open = undefined;
    part('box').hidden = true;
    if (!next) return false;
    const { key: box, row } = next;
    const show = (contents: Contents) => {
      if (this.#open) this.#open.contents = contents;
      part('box').hidden = false;
      this.#showBox();
    };
    const refuse = ({ reason }: { reason: string }) => {
      // A player who walks away from an open box needs no explanation.
      if (!this.#open?.contents) sayWhy(reason);
      this.openNext([]);
    };
    part('box-title').textContent = row.team === null ? 'corpse' : row.piece;
    this.#open = { box, row, stop: this.#me.isle.look.watch({ box }, show, refuse) };
    return true;
  }

  #showBox(): void {
    if (!this.#open?.contents) return;
    const {
      box,
      row,
      contents: { stacks, perIngot, isOurs },
    } = this.#open;
    const { isle } = this.#me;
    const action = (label: string, isPossible: unknown, call: () => Parameters<typeof explain>[0]) =>
      Object.assign(
        button(() => explain(call()), label),
        { disabled: !isPossible },
      );
    const carry = (label: string, way: 'in' | 'out', kind: string, count = 0) =>
      action(label, count, () => isle.carry({ box, way, kind, count }));
    const buy = (kind: (typeof WARES)[number]) =>
      action(`Buy ${perIngot}`, this.#bag['ingot'] && (stacks[kind] ?? 0) >= perIngot, () =>
        isle.buy({ box, kind, count: perIngot }),
      );
    const price = (label: string, count: number) =>
      action(label, count >= 1 && count <= 50, () => isle.price({ box, count }));
    const line = (kind: string, ...buttons: Node[]) =>
      make('div', make('span', `${stacks[kind] ?? 0} ${kind}`), ...buttons);

    const isCustomer = row.piece === 'stall' && !isOurs;
    const rows = isCustomer
      ? WARES.map((kind) => line(kind, buy(kind)))
      : [...WARES, 'ingot'].map((kind) =>
          line(kind, carry('Take', 'out', kind, stacks[kind]), carry('Store', 'in', kind, this.#bag[kind])),
        );
    if (row.piece === 'furnace') rows.push(make('div', '2 stone and 1 wood make 1 ingot.'));
    if (row.piece === 'stall') {
      const buttons = isCustomer ? [] : [price('−', perIngot - 1), price('+', perIngot + 1)];
      rows.push(make('div', `1 ingot buys ${perIngot}. `, ...buttons));
    }
    part('box-rows').replaceChildren(...rows);
  }

  #showTools(costs: Record<Piece, Counts>): void {
    const buttons = (['hand', 'wall', 'chest', 'trap', 'furnace', 'stall'] as const).map((tool, at) => {
      const choose = () => {
        this.tool = tool;
        for (const [other, element] of buttons.entries()) element.ariaPressed = String(other === at);
      };
      return button(
        choose,
        `[${at + 1}] ${tool}`,
        make('small', tool === 'hand' ? 'harvest, open, strike' : listed(costs[tool])),
      );
    });
    const all = [...buttons, button(() => explain(this.#me.isle.eat({})), '[7] eat', make('small', '2 berry'))];
    // A key presses the button that has its code as ID.
    for (const [at, element] of all.entries()) element.id = `Digit${at + 1}`;
    part('tools').append(...all);
    all[0]?.click();
  }
}

function showSettler(me: Me): void {
  let hasClan = false;
  me.isle.me.watch(({ name, hearts, clan }) => {
    hasClan = clan !== null;
    part('name').textContent = name;
    part('hearts').textContent = '♥'.repeat(hearts).padEnd(4, '♡');
    part('clan').textContent = hasClan ? `Invite a player to ${clan}` : 'Name a new clan';
    part('clan-button').textContent = hasClan ? 'Invite' : 'Found';
    part('invitations').hidden = hasClan;
  });
  const showInvitations = async () => {
    const found = await me.guilds.invitations();
    if (found.kind !== 'done') return;
    const buttons = found.value.map(({ guild, guildName }) =>
      button(() => explain(me.guilds.accept({ guild })), `Join ${guildName}`),
    );
    part('invitations').replaceChildren(...buttons);
  };
  me.guilds.invited.on(() => void showInvitations());
  void showInvitations();
  const submit = async (name: string) => {
    if (!hasClan)
      return explain(me.guilds.found({ name }), 'Your clan shares the chests and traps that you build now.');
    const owner = await me.names.owner({ name });
    if (owner.kind !== 'done' || !owner.value.player) return say('The world found nobody of that name.');
    return explain(me.guilds.invite({ player: owner.value.player }), `You have invited ${name}.`);
  };
  part('clan-form').addEventListener('submit', (event) => {
    event.preventDefault();
    const input = document.querySelector('input');
    if (input?.value.trim()) void submit(input.value.trim());
    input?.form?.reset();
    input?.blur();
  });
}

/** A world with one realm shows no button. */
async function showRealms(me: Me): Promise<void> {
  const found = await me.session.realms();
  if (found.kind !== 'done') return;
  const sail = async (realm: string) => {
    await explain(me.session.travel(realm), `You are in ${realm} now. Your buildings have stayed behind.`);
    await showRealms(me);
  };
  const others = found.value.filter(({ name }) => name !== me.session.realm);
  part('realms').replaceChildren(...others.map(({ name }) => button(() => sail(name), `Sail to ${name}`)));
}
