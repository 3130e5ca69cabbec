// Hands results to the game's main thread, and guards the client against calls from other threads.
//
// Everything inside the client runs under `Gate` and posts here. `Client.Pump` delivers outside of it.
// Invariant: the game's code never runs under the lock, so it may call the client from any listener.
using System;
using System.Collections.Generic;
using System.Runtime.ExceptionServices;
using System.Threading;
using System.Threading.Tasks;

namespace BlueMarble
{
    internal sealed class MainThread
    {
        private static readonly Action<object> RunAction = action => ((Action)action)();

        private readonly Queue<Delivery> _deliveries = new Queue<Delivery>();
        private List<Exception> _thrown;

        public object Gate { get; } = new object();

        /// <summary>Nobody pumps any more, so new calls are answered at once.</summary>
        public bool IsClosed { get; set; }

        public void Post(Action action) => Post(RunAction, action);

        /// <summary>With a delegate that is kept, this allocates nothing.</summary>
        public void Post(Action<object> run, object argument)
        {
            lock (Gate) _deliveries.Enqueue(new Delivery { Run = run, Argument = argument });
        }

        /// <summary>`begin` starts a call, which settles once. It returns what gives the call up.</summary>
        public Task<Outcome<TValue, TRefusal>> Run<TValue, TRefusal>(Call<TValue, TRefusal> call, CancellationToken cancel, Func<Action<Outcome>, Action> begin) =>
            RunAs(outcome => new Outcome<TValue, TRefusal>(outcome, call), cancel, begin);

        /// <summary>The same for any result. `read` makes it of the outcome.</summary>
        public Task<TResult> RunAs<TResult>(Func<Outcome, TResult> read, CancellationToken cancel, Func<Action<Outcome>, Action> begin)
        {
            // Continuations run inside `Pump`: WebGL has no thread pool to run them.
            var task = new TaskCompletionSource<TResult>();
            var registration = default(CancellationTokenRegistration);
            Action<Outcome> settle = outcome => Post(() =>
            {
                CancellationTokenRegistration ended;
                lock (Gate) ended = registration;
                ended.Dispose();
                task.SetResult(read(outcome));
            });
            lock (Gate)
            {
                if (IsClosed) return Task.FromResult(read(Session.ClosedOutcome));
                if (cancel.IsCancellationRequested)
                {
                    settle(Outcome.Unavailable(0, Session.CanceledDetail));
                    return task.Task;
                }
                Action giveUp = begin(settle);
                if (giveUp != null && cancel.CanBeCanceled) registration = cancel.Register(() => { lock (Gate) giveUp(); });
            }
            return task.Task;
        }

        /// <summary>Runs what was posted until now. What that posts waits for the next frame, so a loop of refused calls can't freeze the game.</summary>
        public void Deliver()
        {
            int due;
            lock (Gate) due = _deliveries.Count;
            while (TryTake(due-- > 0, out Delivery next)) Invoke(next.Run, next.Argument);
            List<Exception> thrown;
            lock (Gate)
            {
                thrown = _thrown;
                _thrown = null;
            }
            if (thrown == null) return;
            if (thrown.Count > 1) throw new AggregateException(thrown);
            ExceptionDispatchInfo.Capture(thrown[0]).Throw();
        }

        /// <summary>Runs one listener during `Deliver`, which throws its exception afterwards.</summary>
        public void Invoke(Action listener) => Invoke(RunAction, listener);

        private void Invoke(Action<object> run, object argument)
        {
            try
            {
                run(argument);
            }
            catch (Exception error)
            {
                lock (Gate) (_thrown ?? (_thrown = new List<Exception>())).Add(error);
            }
        }

        private bool TryTake(bool isDue, out Delivery next)
        {
            lock (Gate)
            {
                bool isTaken = _deliveries.Count > 0 && (isDue || IsClosed);
                next = isTaken ? _deliveries.Dequeue() : default(Delivery);
                return isTaken;
            }
        }

        private struct Delivery
        {
            public Action<object> Run;
            public object Argument;
        }
    }

    /// <summary>Ends a listener, once.</summary>
    internal sealed class Subscription : IDisposable
    {
        private readonly MainThread _main;
        private Action _end;

        public Subscription(MainThread main, Action end)
        {
            _main = main;
            _end = end;
        }

        public void Dispose()
        {
            lock (_main.Gate)
            {
                _end?.Invoke();
                _end = null;
            }
        }
    }
}
