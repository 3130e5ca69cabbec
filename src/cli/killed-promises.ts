// Keeps a simulated kill from ending the real process that runs the simulator.
//
// A node that dies inside an async function rejects its promise with `Killed`. That node is gone, so nobody waits.

/** Call it in each thread that runs plans. Any other unhandled rejection still ends the thread. */
export function ignoreKilledPromises(): void {
  if (!process.listeners('unhandledRejection').includes(throwUnlessKilled))
    process.on('unhandledRejection', throwUnlessKilled);
}

function throwUnlessKilled(cause: unknown): void {
  // Each planted fault loads its own copy of the class.
  if (!(cause instanceof Error) || cause.name !== 'Killed') throw cause;
}
