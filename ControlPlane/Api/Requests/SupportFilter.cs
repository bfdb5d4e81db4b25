using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Requests;

/// <summary>Answers 409 "unsupported" for an operation that does not apply to the cluster, instead of an empty result.</summary>
internal sealed class SupportFilter(IClusterQueries queries) : IEndpointFilter
{
    private const string FillByPlan = "A primary is filled with slots by a plan: POST /members/{id}/plan.";

    private const string AtomicLimits =
        "Only maxConcurrentMoves, nodeBytesPerSecond, clusterBytesPerSecond and batchSegments apply to this cluster.";

    /// <inheritdoc/>
    public ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next) =>
        WhyNot(context) is { } reason
            ? ValueTask.FromResult<object?>(Refusals.Of(new Outcome(Unsupported.Code, reason)))
            : next(context);

    private string? WhyNot(EndpointFilterInvocationContext context)
    {
        var http = context.HttpContext;
        return http.GetEndpoint()?.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName switch
        {
            "GetIntegrity" or "ListComparisons" or "CompareReplicas" or "DropOrphan" when !Controls.ChecksIntegrity =>
                Unsupported.Integrity,
            "EstimateMonitor" or "RunMonitor" when !Controls.MonitorsRequests => Unsupported.Monitor,
            "GetJoinHelp" or "AddMember" or "IssueJoinToken" or "LetMemberLeave" or "RemoveMember" when Can.HasPrimaries =>
                Unsupported.Membership,
            "DrainMember" when Has<DrainBody>(b => b.ThenLeave == true) && Can.HasPrimaries => Unsupported.Membership,
            "PlanMember" when Has<bool>(replicas => replicas) && !Controls.ChangesReplicas => Unsupported.Membership,
            "GetFillPlan" or "FillMember" when Can.HasPrimaries => FillByPlan,
            "SetLimits" when Has<LimitsBody>(NeedsRetainedCopies) && !Can.RetainsCopies => AtomicLimits,
            _ => null,
        };

        bool Has<T>(Func<T, bool> matches) => context.Arguments.OfType<T>().Any(matches);
    }

    private FleetCapabilities Can => queries.Summary().Capabilities;

    private FleetControls Controls => queries.Summary().Controls;

    private static bool NeedsRetainedCopies(LimitsBody body) =>
        (body.ClientP99GuardMicros ?? body.RetainSeconds ?? body.CutOverLimitMs ?? body.MaxNodeMoves ?? body.CutOverAttempts) is not null;
}
