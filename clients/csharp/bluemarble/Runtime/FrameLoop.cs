// A main loop for programs without an engine, such as test bots and tools.
//
// `Client.Run` starts it. Like an engine, it continues each `await` on its own thread.
using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace BlueMarble
{
    internal sealed class FrameLoop : SynchronizationContext
    {
        private const int FrameMs = 10;

        private readonly Queue<Action> _posted = new Queue<Action>();

        public static void Run(Func<Task> program, Client[] clients)
        {
            SynchronizationContext former = Current;
            var loop = new FrameLoop();
            SetSynchronizationContext(loop);
            try
            {
                Task running = program();
                while (!running.IsCompleted)
                {
                    Thread.Sleep(FrameMs);
                    foreach (Client client in clients) client.Pump();
                    loop.RunPosted();
                }
                running.GetAwaiter().GetResult();
            }
            finally
            {
                SetSynchronizationContext(former);
            }
        }

        public override SynchronizationContext CreateCopy() => this;

        public override void Post(SendOrPostCallback callback, object state)
        {
            lock (_posted) _posted.Enqueue(Bound(callback, state));
        }

        private static Action Bound(SendOrPostCallback callback, object state) => () => callback(state);

        private void RunPosted()
        {
            int due;
            lock (_posted) due = _posted.Count;
            for (; due > 0; due--)
            {
                Action next;
                lock (_posted) next = _posted.Dequeue();
                next();
            }
        }
    }
}
