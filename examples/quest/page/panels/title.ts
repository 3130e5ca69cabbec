// The title screen. It makes up an account for this browser and suggests a name, so one click starts the game.
import { connect, type Door } from 'bluemarble/client';
import { realmsStore } from 'bluemarble/stores';
import { VERSION } from '../version.ts';
import type world from '../../world.ts';
import { pick } from '../art/noise.ts';
import type { Me } from '../play/game.ts';
import { sentenceFor, sentenceInLine } from '../play/sentences.ts';
import { untilDecided } from '../play/until-decided.ts';
import { showDoor } from './door.ts';
import { part, partOf } from './elements.ts';
import { describeRealm } from './realms.ts';

const BEGINNINGS = ['Ar', 'Bel', 'Cal', 'Dor', 'El', 'Fen', 'Gal', 'Ivo', 'Lor', 'Mar', 'Ros', 'Tam', 'Wil'] as const;
const MIDDLES = ['', 'a', 'an', 'e', 'en', 'i', 'o', 'or'] as const;
const ENDINGS = ['bert', 'dric', 'la', 'lin', 'mir', 'na', 'ra', 'ric', 'win', 'wyn'] as const;
const KEEPS_NAME: readonly string[] = ['has-a-name', 'player-muted', 'player-banned'];

/** Resolves once the player is logged in and has a name. A returning player skips the form. */
export function enterGame(): Promise<Me> {
  const [form, input, play] = [part('title'), partOf('hero-name', HTMLInputElement), partOf('play', HTMLButtonElement)];
  const known = localStorage.getItem('quest.hero');
  input.value = known ?? pick(BEGINNINGS, Math.random()) + pick(MIDDLES, Math.random()) + pick(ENDINGS, Math.random());
  const { promise, resolve } = Promise.withResolvers<Me>();
  const submit = async () => {
    play.disabled = true;
    part('title-status').textContent = 'Logging in …';
    const entered = await logIn(input.value.trim());
    if (typeof entered !== 'string') return resolve(entered);
    play.disabled = false;
    part('title-status').textContent = entered;
  };
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    void submit();
  });
  play.disabled = false;
  if (known !== null) void submit();
  else form.addEventListener('submit', offerRealms());
  return promise;
}

/** Keeps the choice of realms current. Returns a function that ends that. */
function offerRealms(): () => void {
  const select = partOf('first-realm', HTMLSelectElement);
  return realmsStore(connect<typeof world>()).subscribe((realms = []) => {
    for (const realm of realms) {
      const known = [...select.options].find(({ value }) => value === realm.name);
      (known ?? select.appendChild(new Option('', realm.name))).text = `${realm.name}: ${describeRealm(realm)}`;
    }
    part('realm-choice').hidden = realms.length < 2;
  });
}

export function sayRetrying(): void {
  part('title-status').textContent = 'The world is slow to answer. Trying again …';
}

/** Returns the player, or a sentence that says what went wrong. */
async function logIn(heroName: string): Promise<Me | string> {
  // The account has a password, because guests can't use the auction.
  const name = remembered('quest.account', `hero-${crypto.randomUUID().slice(0, 13)}`);
  const password = remembered('quest.password', crypto.randomUUID());
  const inLine = (place: number) => (part('title-status').textContent = sentenceInLine(place));
  const realm = partOf('first-realm', HTMLSelectElement).value || undefined;
  const atDoor = (door: Door) => {
    showDoor(door);
    part('title-status').textContent = 'Waiting for the world to open …';
  };
  const entrance = connect<typeof world>(undefined, { version: VERSION });
  const enter = () => entrance.enter({ name, password }, { inLine, realm, atDoor }).outcome();
  const entered = await untilDecided(enter, sayRetrying);
  if (entered.kind === 'rejected' && entered.door) showDoor(entered.door);
  if (entered.kind !== 'done') return sentenceFor(entered);
  const me = entered.value;
  showDoor(me.session.door);
  me.session.onDoor(showDoor);
  const claimed = await untilDecided(() => me.names.claim({ name: heroName }), sayRetrying);
  // A muted or banned player can't claim a name, and keeps the one that they have.
  if (claimed.kind === 'done' || (claimed.kind === 'rejected' && KEEPS_NAME.includes(claimed.reason))) {
    localStorage.setItem('quest.hero', heroName);
    return me;
  }
  me.session.close();
  return sentenceFor(claimed);
}

function remembered(key: string, fresh: string): string {
  const value = localStorage.getItem(key) ?? fresh;
  localStorage.setItem(key, value);
  return value;
}
