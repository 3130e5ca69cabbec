// The members of an etcd, asked by its JSON gateway, which needs no driver.
//
// `etcd-members.ts` asks by it where `@grpc/grpc-js` is not installed. The gateway asks etcd by gRPC in its turn, with the
// server's own certificate: what users, certificates and settings make of that is in docs/reference/engines.md.
// Source: etcd 3.4 documentation, "gRPC gateway"; int64 come as text, bytes as base64, and empty fields are left out.
import { Agent, request } from 'node:http';
import { Agent as TlsAgent } from 'node:https';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Server } from '../../base/engine-address.ts';
import { type EngineTls, reasonOf } from '../node/keys/engine-tls.ts';
import {
  type EtcdAnswer,
  type EtcdOutcome,
  type EtcdStep,
  type EtcdTransaction,
  type EtcdUser,
  type EtcdWire,
  failureOf,
  type LoneStep,
  type RequestOptions,
} from './etcd-wire.ts';

const STEPS = { range: 'request_range', put: 'request_put', remove: 'request_delete_range' } as const;
const OTHER_WAY = 'perhaps its JSON gateway is the cause: `npm install @grpc/grpc-js` avoids it';

type Reply = Readonly<Record<string, unknown>>;

interface Ranged {
  readonly kvs?: readonly { readonly value?: string }[];
}

interface Transacted {
  readonly succeeded?: boolean;
  readonly responses?: readonly { readonly response_range?: Ranged }[];
}

export class EtcdGateway implements EtcdWire {
  readonly #agent: Agent;

  constructor(tls: EngineTls | undefined) {
    this.#agent = agentOf(tls);
  }

  async version(member: Server, asked: RequestOptions): Promise<EtcdAnswer<string>> {
    return replied(await this.#ask(member, { path: '/version', ...asked }), ({ etcdserver }) => String(etcdserver));
  }

  async logIn(member: Server, question: EtcdUser, asked: RequestOptions): Promise<EtcdAnswer<string>> {
    return replied(await this.#ask(member, { path: '/v3/auth/authenticate', question, ...asked }), ({ token }) =>
      String(token),
    );
  }

  async transact(
    member: Server,
    { when, steps, otherwise = [] }: EtcdTransaction,
    asked: RequestOptions,
  ): Promise<EtcdAnswer<EtcdOutcome>> {
    const question = {
      compare: when === undefined ? [] : [comparison(when)],
      success: steps.map(stepOf),
      failure: otherwise.map(stepOf),
    };
    return replied(await this.#ask(member, { path: '/v3/kv/txn', question, ...asked }), (reply) => {
      const { succeeded, responses = [] } = reply as Transacted;
      const found = responses.map(({ response_range: range = {} }) => valuesIn(range));
      return { isMet: succeeded === true, found };
    });
  }

  async perform(member: Server, step: LoneStep, asked: RequestOptions): Promise<EtcdAnswer<readonly Uint8Array[]>> {
    const path = step.kind === 'range' ? '/v3/kv/range' : '/v3/kv/deleterange';
    return replied(await this.#ask(member, { path, question: requestOf(step), ...asked }), valuesIn);
  }

  close(): void {
    this.#agent.destroy();
  }

  #ask(
    member: Server,
    { path, question, token, patienceMs }: RequestOptions & { readonly path: string; readonly question?: object },
  ): Promise<EtcdAnswer<Reply>> {
    const body = question === undefined ? '' : JSON.stringify(question);
    const headers = {
      'content-length': Buffer.byteLength(body),
      ...(token === undefined ? {} : { authorization: token }),
    };
    const [method, agent] = [question === undefined ? 'GET' : 'POST', this.#agent];
    const protocol = agent instanceof TlsAgent ? 'https:' : 'http:';
    return new Promise((resolve) => {
      let isSent = false;
      const asked = request({ protocol, ...member, path, method, headers, agent, timeout: patienceMs }, (answer) => {
        const parts: Buffer[] = [];
        answer.on('data', (part: Buffer) => parts.push(part));
        answer.on('error', (cause) => resolve({ kind: 'lost', why: reasonOf(cause) }));
        answer.on('end', () => resolve(answerIn(answer.statusCode ?? 0, Buffer.concat(parts).toString())));
      });
      asked.on('socket', (socket) => {
        isSent = isOpen(socket);
        if (!isSent) socket.once(socket instanceof TLSSocket ? 'secureConnect' : 'connect', () => (isSent = true));
      });
      asked.on('timeout', () => asked.destroy(new Error(`no answer within ${patienceMs} ms`)));
      // A request that was never sent did not happen.
      asked.on('error', (cause) => resolve({ kind: isSent ? 'lost' : 'away', why: reasonOf(cause) }));
      asked.end(body);
    });
  }
}

function agentOf(tls: EngineTls | undefined): Agent {
  const settings = { keepAlive: true, maxSockets: 32 };
  if (tls === undefined) return new Agent(settings);
  const agent = new TlsAgent(settings);
  const connect = agent.createConnection.bind(agent);
  // With the files as they are by then.
  agent.createConnection = (options, notify) => connect({ ...options, ...tls }, notify);
  return agent;
}

/** Whether what is written leaves at once: by TLS, once the other side is known. */
function isOpen(socket: Socket): boolean {
  return socket instanceof TLSSocket ? socket.authorized : !socket.connecting;
}

function answerIn(status: number, text: string): EtcdAnswer<Reply> {
  try {
    const value = JSON.parse(text) as Reply;
    if (status === 200) return { kind: 'reply', value };
    const { code, message = `status ${status}` } = value;
    const failure = failureOf(Number(code), String(message));
    return failure.kind === 'full' ? failure : failureOf(Number(code), `${String(message)}; ${OTHER_WAY}`);
  } catch {
    return { kind: 'lost', why: `status ${status} without an answer that can be read; ${OTHER_WAY}` };
  }
}

function replied<Value>(answer: EtcdAnswer<Reply>, read: (reply: Reply) => Value): EtcdAnswer<Value> {
  return answer.kind === 'reply' ? { kind: 'reply', value: read(answer.value) } : answer;
}

function comparison({ key, value }: NonNullable<EtcdTransaction['when']>): object {
  const wanted = value === undefined ? { target: 'VERSION', version: 0 } : { target: 'VALUE', value: base64(value) };
  return { key: base64(key), result: 'EQUAL', ...wanted };
}

function valuesIn({ kvs = [] }: Ranged): readonly Uint8Array[] {
  return kvs.map(({ value = '' }) => bytesOf(value));
}

function stepOf(step: EtcdStep): object {
  return { [STEPS[step.kind]]: requestOf(step) };
}

function requestOf(step: EtcdStep): object {
  const rest =
    step.kind === 'put' ? { value: base64(step.value) } : step.end === undefined ? {} : { range_end: base64(step.end) };
  const limit = step.kind === 'range' && step.limit !== undefined ? { limit: step.limit } : {};
  return { key: base64(step.key), ...rest, ...limit };
}

function base64(value: string | Uint8Array): string {
  return Buffer.from(value).toString('base64');
}

function bytesOf(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text, 'base64'));
}
