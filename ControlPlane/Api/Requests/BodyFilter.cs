using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Requests;

/// <summary>Refuses bodies with a <see cref="BodyFault"/> before an endpoint sees them.</summary>
internal sealed class BodyFilter : IEndpointFilter
{
    /// <inheritdoc/>
    public ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next) =>
        context.Arguments.OfType<IBody>().Select(BodyFault.In).FirstOrDefault(f => f is not null) is { } fault
            ? ValueTask.FromResult<object?>(Refusals.Invalid(fault.Field, fault.Problem))
            : next(context);
}
