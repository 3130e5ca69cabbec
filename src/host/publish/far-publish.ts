// Runs `bluemarble publish` from an operator's folder, which has no state to try a change on.
//
// The CLI calls it. It describes the world in a hidden folder, and the usual `publish` runs there. That folder has no
// nodes, so `fetched-logs.ts` fetches each log that changes. The project's tests run on this computer. The folder's
// control socket forwards requests to the world, and sends the new code first.
import { serveControl } from '../../adapters/node/processes/control.ts';
import { linkFiles } from '../../adapters/node/files/backup-files.ts';
import { makeFolder, removeFolder } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { CommandPorts } from '../core/commands.ts';
import { ask, refuse } from '../control/ask-supervisor.ts';
import { fetchCode } from '../machines/fetch-code.ts';
import { askRemoteSupervisor, openOthers, reportedWorld } from '../machines/far-world.ts';
import { codeFolder } from '../core/kept-code.ts';
import { keepSkips } from '../core/kept-skips.ts';
import { saveWorld } from '../core/world-folder.ts';
import type { Answer, Question } from '../supervisor/questions.ts';
import { isOperatorsFolder, relay } from '../machines/operators-folder.ts';
import { sendCode } from './send-code.ts';
import { withWorkFolder } from '../machines/work-folder.ts';

/** A slow line needs this long for one request. */
const SEND_MS_MAX = 30_000;
/** It keeps the world's code between two commands, and never has players' data. */
const CACHE_FOLDER = '.code';
const NO_CODE =
  "Nothing was published, because no machine sent the world's code. Look at `bluemarble status`, and publish again.";

/** `send` gives kept code to a remote world. It may take longer than a request to the control socket waits. */
type Publish = (folder: string, send?: (digest: string) => Promise<void>) => Promise<number>;

export interface StatePorts extends CommandPorts {
  /** Ends the process after Ctrl-C. */
  exit(): void;
}

/** Runs `publish` in a folder that has the world's state, and returns its exit code. A copy is removed afterwards. */
export async function withWorldState(folder: string, ports: StatePorts, publish: Publish): Promise<number> {
  if (!isOperatorsFolder(folder)) return publish(folder);
  const { terminal } = ports;
  const status = await ask({ folder, isJson: false }, { kind: 'status' }, terminal);
  if (status?.kind !== 'status') return refuse(status, terminal);
  return withWorkFolder(folder, async (state) => {
    await describeWorld(folder, state);
    return publishIn({ state, folder, status }, ports, publish);
  });
}

/** Makes `state` the folder of a machine that has the world's code, and none of its nodes. */
async function describeWorld(folder: string, state: string): Promise<void> {
  const others = await openOthers(folder, []);
  if (others === undefined) throw new StartError(NO_CODE);
  try {
    const { world, host } = reportedWorld(state, others);
    const cache = makeFolder(`${folder}/${CACHE_FOLDER}`);
    if (host === undefined || !(await fetchCode(cache, others.machines, host))) throw new StartError(NO_CODE);
    linkFiles(codeFolder(cache), codeFolder(makeFolder(state)));
    linkFiles(`${folder}/certs`, `${state}/certs`);
    keepSkips(codeFolder(state), others.machines.reports.get(host)?.skips ?? []);
    saveWorld({ ...world, here: [] });
  } finally {
    others.caller.close();
  }
}

/** `status` is from before the copy. By a later one, the trial would find the copy outdated. */
async function publishIn(
  { state, folder, status }: { readonly state: string; readonly folder: string; readonly status: Answer },
  { terminal, exit }: StatePorts,
  publish: Publish,
): Promise<number> {
  const inUse = `A world runs in ${state}. Stop it, and publish again.`;
  const server = await serveControl({ folder: state, inUse }, async (question) =>
    (question as Question).kind === 'status' ? status : forward(question as Question, state, folder),
  );
  // The copy has players' data, so it must not stay on this computer.
  const stopListening = terminal.onStop(() => {
    removeFolder(state);
    exit();
  });
  try {
    return await publish(state, async (digest) => {
      const bytes = await send(state, digest, folder);
      terminal.note(`Sent ${Math.ceil(bytes / 1_000)} KB of code and data.\n`);
    });
  } finally {
    stopListening();
    await server.close();
  }
}

async function forward(question: Question, state: string, folder: string): Promise<Answer> {
  try {
    // Another machine may answer by now.
    if (question.kind === 'publish' || question.kind === 'load-code') await send(state, question.digest, folder);
    const reply = await askRemoteSupervisor(folder, question);
    if (reply.kind === 'answered') return reply.answer as Answer;
    return {
      kind: 'refused',
      sentence: "The world doesn't answer, so the file may be published or not. Publish it again.",
    };
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
    return { kind: 'refused', sentence: cause.message };
  }
}

/** Sends the code to the first machine that answers. That machine then publishes, and passes the code on. */
function send(state: string, digest: string, folder: string): Promise<number> {
  return sendCode(codeFolder(state), digest, (question) => relay(folder, question, SEND_MS_MAX));
}
