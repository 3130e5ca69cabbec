// `bluemarble world engines up`: real servers on loopback, for as long as the command runs.
import type { Engine } from '../../adapters/servers/engine.ts';
import { etcd } from '../../adapters/servers/etcd.ts';
import { kafka } from '../../adapters/servers/kafka.ts';
import { postgres } from '../../adapters/servers/postgres.ts';
import { redis } from '../../adapters/servers/redis.ts';
import { systemClock } from '../../adapters/node/clock.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { EXIT_NOT_DONE } from '../core/commands.ts';
import { Stops } from '../core/stops.ts';
import { keepOutOfGit } from '../../adapters/node/files/keep-out-of-git.ts';

const ENGINES: readonly Engine[] = [postgres, kafka, redis, etcd];

export interface RunEnginesOptions {
  readonly names: readonly string[];
  readonly folder: string;
  readonly isJson: boolean;
}

/** Throws `StartError` where one is not installed or does not start: none runs then. */
export async function runEngines({ names, folder, isJson }: RunEnginesOptions, terminal: Terminal): Promise<number> {
  const wanted = ENGINES.filter(({ name }) => names.includes(name));
  const missing = wanted.find((engine) => engine.find() === undefined);
  if (missing !== undefined) throw new StartError(`${missing.name} is not installed: on Debian, ${missing.install}.`);
  const stops = new Stops(terminal, systemClock);
  const started: { readonly engine: Engine; readonly address: string; stop(): Promise<void> }[] = [];
  let exitCode = 0;
  try {
    for (const engine of wanted) {
      if (stops.isStopping) return exitCode;
      terminal.note(`starting ${engine.name} in ${folder}/${engine.name}\n`);
      const { address, stop, onLost } = await engine.start(`${folder}/${engine.name}`);
      started.push({ engine, address, stop });
      // The server makes the folder, so that its own user can enter it.
      keepOutOfGit(folder, names);
      onLost(({ left, lastWords }) => {
        terminal.note(`${lossOf(engine, left)} Its last output: ${lastWords}\n`);
        if (left > 0) return;
        exitCode = EXIT_NOT_DONE;
        stops.stop();
      });
    }
    terminal.print(isJson ? `${JSON.stringify({ engines: fragment(started) })}\n` : usage(started));
    await stops.first;
    return exitCode;
  } finally {
    await Promise.all(started.map(({ stop }) => stop()));
    stops.release();
  }
}

/** An engine of several servers goes on without one, as a world does: that is for its user to try. */
function lossOf({ name }: Engine, left: number): string {
  if (left > 0) return `A server of ${name} has stopped, and ${left} still run.`;
  return `${name} has stopped by itself, so this command ends. Start it again: a world finds it at the same address.`;
}

type Started = readonly { readonly engine: Engine; readonly address: string }[];

function fragment(started: Started): Readonly<Record<string, string>> {
  return Object.fromEntries(started.map(({ engine, address }) => [engine.purpose, address]));
}

function usage(started: Started): string {
  const options = started.map(({ engine, address }) => `--engine '${engine.purpose}=${address}'`);
  return (
    `A world uses them with\n\n  bluemarble up ${options.join(' ')}\n\n` +
    `or with this in its topology file:\n\n  "engines": ${JSON.stringify(fragment(started))}\n\nCtrl-C ends them.\n`
  );
}
