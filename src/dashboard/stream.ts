// The page's link to the world: one WebSocket that is opened again and again until somebody answers.
//
// `main.tsx` owns one. Each look is answered with its number once it is shown, so that a page that can't keep up is
// sent less. The world sends a look every second, so a link that stays silent is dead: another one takes its place.
import { type SceneRequest, sceneRequestText } from '../wire/page/map-views.ts';
import { CROWD, type Crowd, decodeCrowd, type FromPage, type FromWorld, WHO_MAX } from '../wire/page/watch.ts';

const RETRY_MS_MIN = 50;
const RETRY_MS_MAX = 2_000;
const SILENT_MS_MAX = 10_000;

export interface StreamListener {
  notify(frame: FromWorld): void;
  crowd(crowd: Crowd): void;
  /** A tick frame of those near whom the page asked about. */
  near(bytes: Uint8Array): void;
}

export class Stream {
  readonly #url: string;
  readonly #listener: StreamListener;
  #socket: WebSocket | undefined;
  #silence: ReturnType<typeof setTimeout> | undefined;
  #hasHeard = false;
  #failures = 0;
  #near = 0;
  #realm: string | undefined;
  #sceneRequest: SceneRequest | undefined;

  constructor(url: string, listener: StreamListener) {
    this.#url = url;
    this.#listener = listener;
    this.#open();
  }

  /** Whose surroundings are wanted from now on; 0 for nobody's. */
  lookAt(player: number): void {
    if (player === this.#near) return;
    this.#near = player;
    this.#say({ near: player });
  }

  /** Asks for the maps of this realm from now on. */
  lookAtRealm(realm: string): void {
    this.#realm = realm;
    this.#say({ realm });
  }

  /** Asks for the scenes of a map from now on, or for none. */
  lookAtMap(request: SceneRequest | undefined): void {
    if ((request && sceneRequestText(request)) === (this.#sceneRequest && sceneRequestText(this.#sceneRequest))) return;
    this.#sceneRequest = request;
    this.#say(request === undefined ? { hidesMap: true } : { map: request });
  }

  /** Whose names somebody wants to know, or who has one: the world answers one question at a time. */
  ask(question: Partial<Pick<FromPage, 'who' | 'find'>>): void {
    this.#say(question);
  }

  #open(): void {
    const socket = new WebSocket(this.#url);
    this.#socket = socket;
    this.#listenTo(socket);
    socket.binaryType = 'arraybuffer';
    socket.addEventListener('open', () => {
      if (this.#realm !== undefined) this.#say({ realm: this.#realm });
      if (this.#near > 0) this.#say({ near: this.#near });
      if (this.#sceneRequest !== undefined) this.#say({ map: this.#sceneRequest });
    });
    socket.addEventListener('message', ({ data }: { readonly data: unknown }) => {
      if (socket !== this.#socket) return;
      this.#hasHeard = true;
      this.#listenTo(socket);
      this.#heard(data);
    });
    // Every error is followed by it.
    socket.addEventListener('close', () => this.#lost(socket));
  }

  /** A dead link may take minutes to close, so nothing waits for that. A replayed story has no world that could speak. */
  #listenTo(socket: WebSocket): void {
    clearTimeout(this.#silence);
    if (!this.#hasHeard) return;
    this.#silence = setTimeout(() => {
      this.#lost(socket);
      socket.close();
    }, SILENT_MS_MAX);
  }

  #lost(socket: WebSocket): void {
    if (socket !== this.#socket) return;
    clearTimeout(this.#silence);
    this.#socket = undefined;
    const pauseMs = Math.min(RETRY_MS_MAX, RETRY_MS_MIN * 2 ** this.#failures);
    this.#failures += 1;
    setTimeout(() => this.#open(), pauseMs);
  }

  #heard(data: unknown): void {
    this.#failures = 0;
    if (data instanceof ArrayBuffer) {
      const bytes = new Uint8Array(data);
      if (bytes[0] === CROWD) this.#listener.crowd(decodeCrowd(bytes));
      else this.#listener.near(bytes);
      return;
    }
    // Only the page's own server speaks here, and of the same build: another one has the page load itself anew.
    const frame = JSON.parse(String(data)) as FromWorld;
    this.#listener.notify(frame);
    if (frame.kind === 'look') this.#say({ seen: frame.number });
  }

  #say(said: Partial<FromPage>): void {
    if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(JSON.stringify(said));
  }
}

const GATHER_MS = 150;
/** Without an answer for so long it is asked again. */
const ANSWER_MS = 3_000;
/** Names are given up and taken anew. */
const GOOD_FOR_MS = 60_000;

/** Asks the world how players are called who are shown, a few at a time; `world-model.ts` remembers the answers. */
export class Names {
  readonly #ask: (who: readonly number[]) => void;
  readonly #wanted = new Set<number>();
  readonly #fresh = new Set<number>();
  #freshSinceMs = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(ask: (who: readonly number[]) => void) {
    this.#ask = ask;
  }

  /** The player is shown: their name should be known, and not from long ago. */
  want(player: number): void {
    const nowMs = Date.now();
    if (nowMs - this.#freshSinceMs > GOOD_FOR_MS) {
      this.#fresh.clear();
      this.#freshSinceMs = nowMs;
    }
    if (player === 0 || this.#fresh.has(player)) return;
    this.#wanted.add(player);
    this.#timer ??= setTimeout(() => this.#next(), GATHER_MS);
  }

  heard(names: readonly (readonly [player: number, name: string | null])[]): void {
    for (const [player] of names) {
      this.#fresh.add(player);
      this.#wanted.delete(player);
    }
    clearTimeout(this.#timer);
    this.#timer = this.#wanted.size === 0 ? undefined : setTimeout(() => this.#next(), GATHER_MS);
  }

  #next(): void {
    this.#ask([...this.#wanted].slice(0, WHO_MAX));
    this.#timer = setTimeout(() => this.#next(), ANSWER_MS);
  }
}
