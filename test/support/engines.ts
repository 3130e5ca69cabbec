// A real server for a file of tests: one for all of them, in a folder that goes with it.
//
// Where it is not installed the tests are skipped and say so; with REQUIRE_ENGINES, as in CI, that is a failure.
import { chmodSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { issue } from '../../src/adapters/pki/authority.ts';
import type { Engine, ServerProof, StartedEngine } from '../../src/adapters/servers/engine.ts';
import { authority } from './certificates.ts';

/** It speaks TLS as well, with a certificate that is for `localhost` alone. */
export interface SecuredEngine extends StartedEngine {
  readonly secured: string;
}

/** `tests` are registered against the started server, or one skipped test in their place. */
export async function withEngine(engine: Engine, tests: (started: SecuredEngine) => void): Promise<void> {
  if (engine.find() === undefined) {
    const isRequired = process.env['REQUIRE_ENGINES'] !== undefined;
    const why = `${engine.name} is not installed: ${engine.install}`;
    test(`${engine.name} keeps the contract of its port`, { skip: isRequired ? false : why }, () => {
      throw new Error(why);
    });
    return;
  }
  const folder = mkdtempSync(join(tmpdir(), `bm-${engine.name}-`));
  letServersIn(folder);
  const started = await engine.start(join(folder, engine.name), await proof());
  after(async () => {
    // What it has kept goes with it.
    await started.crash();
    rmSync(folder, { recursive: true, force: true });
  });
  tests({ ...started, secured: started.secured ?? '' });
}

/** A server that root must not run is another user's, who has to get to its folder, in the temporary one. */
export function letServersIn(folder: string): void {
  for (const path of [tmpdir(), folder]) chmodSync(path, statSync(path).mode | 0o011);
}

async function proof(): Promise<ServerProof> {
  const by = await authority();
  return {
    authority: by.certificate,
    ...(await issue(by, { title: 'an engine of a test', dnsName: 'localhost', days: 1 })),
  };
}
