// Talks to a console as a browser does: with its origin, and with the cookies that it has set.
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import assert from 'node:assert/strict';
import { type ConsoleServerOptions, openConsoleServer } from '../../src/adapters/node/http/console-server.ts';
import { StaffConsole, type StaffConsoleOptions } from '../../src/host/console/console-service.ts';
import { findWorld } from '../../src/host/core/world-folder.ts';
import type { AskedCall } from '../../src/wire/console/call-questions.ts';
import type { AnswerTo, ConsoleQuestion, QuestionKind } from '../../src/wire/console/questions.ts';
import { ASK_PATH, SESSION_PATH, type SessionAnswer, SIGN_IN_PATH } from '../../src/wire/console/session.ts';
import type { StaffAnswer } from '../../src/wire/staff/outside-call.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import type { WorldFile } from '../../src/host/core/world-file.ts';
import type { StaffedWorld } from './staffed-world.ts';

type Headers = Readonly<Record<string, string | undefined>>;

export interface ConsoleReply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
}

export class ConsoleBrowser {
  readonly cookies = new Map<string, string>();
  readonly origin: string;
  readonly #port: number;

  /** `port` is on loopback. It differs from the origin's where a proxy would stand between them. */
  constructor(address: string, port: number = Number(new URL(address).port)) {
    this.origin = new URL(address).origin;
    this.#port = port;
  }

  /** Posts `body`, or gets the path without one. A header that is `undefined` is left out. */
  send(path: string, body?: unknown, more: Headers = {}): Promise<ConsoleReply> {
    const all: Headers = {
      host: new URL(this.origin).host,
      cookie: [...this.cookies].map(([name, value]) => `${name}=${value}`).join('; '),
      ...(body === undefined ? {} : { origin: this.origin, 'content-type': 'application/json' }),
      ...more,
    };
    const headers = Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
    const method = body === undefined ? 'GET' : 'POST';
    return new Promise((resolve, reject) => {
      request({ host: '127.0.0.1', port: this.#port, path, method, headers, agent: false }, (reply) => {
        for (const line of reply.headers['set-cookie'] ?? []) {
          const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(line) ?? [];
          if (value === '') this.cookies.delete(name);
          else this.cookies.set(name, value);
        }
        text(reply).then(
          (read) => resolve({ status: reply.statusCode ?? 0, headers: reply.headers, text: read }),
          reject,
        );
      })
        .on('error', reject)
        .end(body === undefined || typeof body === 'string' ? body : JSON.stringify(body));
    });
  }

  async signIn(key: string): Promise<SessionAnswer> {
    return JSON.parse((await this.send(SIGN_IN_PATH, { key })).text) as SessionAnswer;
  }

  async session(): Promise<SessionAnswer> {
    return JSON.parse((await this.send(SESSION_PATH)).text) as SessionAnswer;
  }

  async ask<Kind extends QuestionKind>(
    question: ConsoleQuestion<Kind> & { readonly kind: Kind },
  ): Promise<AnswerTo<Kind>> {
    return JSON.parse((await this.send(ASK_PATH, question)).text) as AnswerTo<Kind>;
  }

  /** Returns the gateway's outcome. The console itself must not refuse. */
  async call(asked: AskedCall): Promise<StaffAnswer> {
    const answer = await this.ask({ kind: 'call', ...asked });
    return answer.kind === 'call' ? answer.outcome : assert.fail(JSON.stringify(answer));
  }
}

export interface TestConsole {
  readonly address: string;
  /** Adds a person, and returns their browser, which is signed in. */
  person(name: string, rights: object): Promise<ConsoleBrowser>;
}

/** Opens a console beside a world in this process. */
export async function openTestConsole(
  t: TestContext,
  staffed: StaffedWorld,
  more: Partial<Pick<ConsoleServerOptions, 'origin' | 'port' | 'page'> & StaffConsoleOptions> & {
    readonly own?: readonly Feature[];
  } = {},
): Promise<TestConsole> {
  const found = findWorld(staffed.folder) ?? assert.fail('the folder has a world');
  const world = { ...found, file: { features: more.own ?? [] } as WorldFile };
  const service = new StaffConsole({ world: () => world, clock: staffed.waitingClock, stage: 'real', ...more });
  const faults: unknown[] = [];
  const server = await openConsoleServer({ port: 0, ...more, service, failed: (cause) => void faults.push(cause) });
  t.after(async () => {
    await server.close();
    assert.deepEqual(faults, []);
  });
  return {
    address: server.address,
    async person(name, rights) {
      const browser = new ConsoleBrowser(server.address, more.port);
      const answer = await browser.signIn(await staffed.keyOf(name, { callsAMinute: 6_000, ...rights }));
      assert.equal(answer.kind, 'signed-in', JSON.stringify(answer));
      return browser;
    },
  };
}
